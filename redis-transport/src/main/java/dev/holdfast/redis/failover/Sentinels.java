package dev.holdfast.redis.failover;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.CommandConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a primary through its Sentinels. All of them are asked at the same time, each on a connection that stays
 * open for the next query. A Sentinel that does not answer is connected to anew.
 *
 * @see SentinelPoll which answer is accepted
 * @see <a href="https://redis.io/docs/latest/develop/reference/sentinel-clients/">Guidelines for Redis clients with
 *     support for Redis Sentinel</a>. They accept the first answer, which is wrong if that Sentinel is cut off
 */
public final class Sentinels implements PrimaryResolver {

    /** After this long the answers of a majority suffice, if it is not known who answers. */
    private static final Duration MAJORITY_AFTER = Duration.ofMillis(100);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final String name;
    private final List<SentinelConnection> sentinels;
    private final TimeSource time;
    private final AtomicLong highestEpochSeen = new AtomicLong(-1);

    /**
     * @param name the primary's name in the configuration of the Sentinels
     * @param connectors one for each Sentinel; connects to it without blocking
     */
    public Sentinels(String name, List<Supplier<CompletionStage<CommandConnection>>> connectors, TimeSource time) {
        this.name = name;
        this.sentinels = connectors.stream().map(SentinelConnection::new).toList();
        this.time = time;
    }

    @Override
    public CompletionStage<PrimaryStatus> resolve() {
        SentinelPoll poll = new SentinelPoll(sentinels.size(), highestEpochSeen.get());
        List<CompletableFuture<SentinelView>> views =
                sentinels.stream().map(sentinel -> sentinel.query(name)).toList();
        Subscription majorityTimer = acceptMajority(poll, views);
        Subscription timeoutTimer = time.schedule(TIMEOUT.toNanos(), () -> {
            for (int i = 0; i < views.size(); i++)
                if (!views.get(i).isDone()) {
                    sentinels.get(i).answers = false;
                    sentinels.get(i).dropSilent();
                }
            poll.end();
        });
        CompletableFuture.allOf(views.toArray(CompletableFuture[]::new)).whenComplete((all, any) -> {
            majorityTimer.close();
            timeoutTimer.close();
        });
        views.forEach(view -> view.whenComplete((answer, failure) -> {
            if (failure == null) poll.answered(answer);
            else poll.failed(Futures.cause(failure));
        }));
        return poll.result().thenApply(view -> {
            highestEpochSeen.set(view.epoch());
            return view.status();
        });
    }

    /**
     * The answers of a majority suffice when all Sentinels have answered that did the last time: the one that misses may be
     * the only one that knows of a new primary. After a while they suffice if it is not known who answers.
     */
    private Subscription acceptMajority(SentinelPoll poll, List<CompletableFuture<SentinelView>> views) {
        List<CompletableFuture<SentinelView>> expected = new ArrayList<>();
        for (int i = 0; i < views.size(); i++) {
            SentinelConnection sentinel = sentinels.get(i);
            if (sentinel.answers) expected.add(views.get(i));
            views.get(i).whenComplete((view, failure) -> sentinel.answers = failure == null);
        }
        if (2 * expected.size() <= views.size()) return time.schedule(MAJORITY_AFTER.toNanos(), poll::acceptMajority);
        CompletableFuture.allOf(expected.toArray(CompletableFuture[]::new))
                .whenComplete((all, any) -> poll.acceptMajority());
        return () -> {};
    }

    @Override
    public void close() {
        sentinels.forEach(SentinelConnection::close);
    }

    /** The connection to one Sentinel. */
    private static final class SentinelConnection {

        private final Supplier<CompletionStage<CommandConnection>> connector;
        private final AtomicReference<@Nullable CompletableFuture<CommandConnection>> open = new AtomicReference<>();
        private volatile boolean closed;

        /** Whether it answered the last question. */
        private volatile boolean answers;

        SentinelConnection(Supplier<CompletionStage<CommandConnection>> connector) {
            this.connector = connector;
        }

        CompletableFuture<SentinelView> query(String name) {
            CompletableFuture<CommandConnection> connection = connection();
            CompletableFuture<SentinelView> view = connection.thenCompose(opened -> {
                CompletionStage<List<String>> master = opened.command(List.of("SENTINEL", "MASTER", name));
                return master.thenCombine(
                        opened.command(List.of("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)), SentinelView::of);
            });
            view.whenComplete((answer, failure) -> {
                if (failure != null || closed) drop(connection);
            });
            return view;
        }

        /** Drops the connection if it is open. One that is still being opened has a timeout of its own. */
        void dropSilent() {
            CompletableFuture<CommandConnection> connection = open.get();
            if (connection != null && connection.isDone()) drop(connection);
        }

        void close() {
            closed = true;
            CompletableFuture<CommandConnection> connection = open.get();
            if (connection != null) drop(connection);
        }

        private CompletableFuture<CommandConnection> connection() {
            CompletableFuture<CommandConnection> existing = open.get();
            if (existing != null) return existing;
            CompletableFuture<CommandConnection> created = new CompletableFuture<>();
            if (!open.compareAndSet(null, created)) return connection();
            Futures.forward(Futures.ask(connector), created);
            return created;
        }

        private void drop(CompletableFuture<CommandConnection> connection) {
            open.compareAndSet(connection, null);
            connection.thenAccept(CommandConnection::close);
        }
    }
}
