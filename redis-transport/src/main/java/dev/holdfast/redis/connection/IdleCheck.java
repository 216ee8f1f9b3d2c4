package dev.holdfast.redis.connection;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.DelayedCommands;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Script;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates a connection on use, as connection pools do: the first commands after an idle period wait for a {@code PING}. If the
 * connection has died meanwhile, they fail as not sent, which any caller may retry. Thread-safe.
 *
 * <p>A late {@code PING} fails nothing before the command timeout, since the server or this JVM may only be slow. Only {@link
 * SilenceWatch} decides whether the connection is dead. An earlier probe or topology query would add to any overload.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the callbacks handle both outcomes
public final class IdleCheck {

    /** Longer than the polls of any waiter are apart. */
    private static final long IDLE = Duration.ofSeconds(6).toNanos();

    /** A second {@code PING} follows if the first has no reply for this long. */
    private static final long LATE = Duration.ofMillis(200).toNanos();

    /** One {@code PING}, and the commands that wait for it. */
    private record Ping(CompletableFuture<List<String>> reply, DelayedCommands waiting) {}

    private final CommandConnection connection;
    private final TimeSource time;
    private final AtomicReference<@Nullable Ping> running = new AtomicReference<>();
    private volatile long lastUsed;

    public IdleCheck(CommandConnection connection, TimeSource time) {
        this.connection = connection;
        this.time = time;
        this.lastUsed = time.nanos();
    }

    /**
     * Whether the script has to go through {@link #afterPing}; if not, it counts as sent. A renewal never waits, because it must
     * not depend on a command timeout. Other upkeep is idempotent, and waits only to keep its order.
     */
    public boolean delays(Script script) {
        if (running.get() != null) return !script.isRenewal();
        long now = time.nanos();
        if (now - lastUsed >= IDLE) return !script.isUpkeep();
        lastUsed = now;
        return false;
    }

    /** Sends the command when the server has replied to a {@code PING}. */
    public <T> CompletionStage<T> afterPing(Supplier<CompletionStage<T>> command) {
        Ping next = new Ping(new CompletableFuture<>(), new DelayedCommands());
        Ping earlier = running.compareAndExchange(null, next);
        Ping ping = earlier == null ? next : earlier;
        try {
            CompletionStage<T> outcome = ping.waiting.add(() -> ping.reply.thenCompose(pong -> command.get()));
            if (earlier == null) send(ping);
            else if (!ping.equals(running.get())) ping.waiting.sendAll();
            return outcome;
        } catch (RuntimeException | Error e) {
            // Otherwise all later scripts would wait for this PING.
            running.compareAndSet(ping, null);
            ping.reply.completeExceptionally(notSent("the PING could not be sent", e));
            ping.waiting.sendAll();
            throw e;
        }
    }

    /** The first {@code PING} has no timeout, and counts as silence when it is overdue. The second bounds the wait. */
    private void send(Ping ping) {
        Subscription timer = time.schedule(LATE, () -> ask(ping, false));
        ping.reply.whenComplete((pong, failure) -> {
            timer.close();
            running.set(null);
            ping.waiting.sendAll();
        });
        ask(ping, true);
    }

    private void ask(Ping ping, boolean untimed) {
        Futures.ask(() -> connection.command(List.of("PING"), untimed)).whenComplete((pong, failure) -> {
            // Only the first ends the idle period: by its reply, however late, or by the end of its connection.
            if (untimed) lastUsed = time.nanos();
            if (failure == null || ServerProbe.isRefusal(failure)) ping.reply.complete(List.of());
            else if (Futures.cause(failure) instanceof OutcomeUnknownException unknown)
                ping.reply.completeExceptionally(notSent("no reply to PING on an idle connection", unknown));
            else ping.reply.completeExceptionally(Futures.cause(failure));
        });
    }

    private static BackendUnavailableException notSent(String reason, @Nullable Throwable cause) {
        return BackendUnavailableException.transientFailure("not sent to Redis: " + reason, cause);
    }
}
