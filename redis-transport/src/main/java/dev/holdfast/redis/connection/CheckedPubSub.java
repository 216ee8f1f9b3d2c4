package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.internal.Gaps;
import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.ServerTraits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection for messages that shows again and again that its messages come from the server that runs the commands.
 *
 * <p>After a switch-over behind a name or a proxy they may not: the old primary keeps its connections, and, as a replica
 * of the new one, even passes some messages on. A connection may also have died without a word. So the connection for
 * commands publishes a number on a channel of this client, which the server does not replicate. If two numbers in a row
 * do not arrive, the connection for messages is replaced; if that does not help, the one for commands as well, once.
 *
 * <p>The same number shows whether the server counts the receivers of a message. Some proxies count none. And the server's time
 * shows whether this process stood still without noticing it. Then its leases may have ended, as after a gap.
 *
 * <p>This heartbeat runs only while the transport is {@linkplain Activity active}.
 */
public final class CheckedPubSub implements PubSubConnection {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    private static final String SCRIPT =
            Script.load(CheckedPubSub.class, "message_echo.lua").text(new ServerTraits("unknown", false, false));

    private static final String ECHO = "echo ";

    /** Between two checks. */
    private static final long INTERVAL = Duration.ofSeconds(2).toNanos();

    /** After a refusal: the user lacks a right, or the server a command. */
    private static final long REFUSED_INTERVAL = Duration.ofMinutes(1).toNanos();

    /** How long a number may take, by the connections replaced in a row: a slow server is given more and more time. */
    private static final Backoff PATIENCE = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(8));

    /** How long the first subscription waits to learn whether the server counts receivers. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(1);

    private final CommandConnection commands;
    private final PubSubConnection messages;
    private final TimeSource time;

    /** A subscribed channel that belongs to this client alone. */
    private record OwnChannel(String name, Runnable resumed) {}

    private final List<OwnChannel> ownChannels = new CopyOnWriteArrayList<>();
    private final SubscriptionRetries retries;
    private final ServerClock clock;
    private final Activity activity;

    private final TimerQueue timers;
    private final TimerQueue.Timer next = new TimerQueue.Timer(this::check);

    /** The number that was sent last; null if nothing is to be expected of it any more. */
    private volatile @Nullable Echo latest;

    private volatile boolean countsReceivers = true;
    private volatile boolean closed;

    /** Only the timer's thread uses these. */
    private int missing;

    private int replaced;

    /**
     * @param commands the connection on which scripts run
     * @param messages closed with this object
     */
    public CheckedPubSub(CommandConnection commands, PubSubConnection messages, Activity activity, TimeSource time) {
        this.commands = commands;
        this.messages = messages;
        this.time = time;
        this.retries = new SubscriptionRetries(time, CallbackExecutors.DEFAULT);
        this.clock = new ServerClock(commands, activity, time);
        this.activity = activity;
        this.timers = new TimerQueue(time);
    }

    /** Whether the server counts the receivers of a message, by the last answer. True before the first subscription. */
    public boolean countsReceivers() {
        return countsReceivers;
    }

    @Override
    public Subscription subscribe(String channel, Consumer<String> listener, Runnable resumed) {
        return isOwn(channel)
                ? retries.subscribe(() -> subscribeOwn(channel, listener, resumed), resumed)
                : messages.subscribe(channel, listener, resumed);
    }

    /** The heartbeat starts only with the confirmation: until then it could not arrive, and would replace healthy connections. */
    private Subscription subscribeOwn(String channel, Consumer<String> listener, Runnable resumed) {
        Subscription subscription = messages.subscribe(
                channel,
                message -> {
                    if (!isEcho(message)) listener.accept(message);
                },
                () -> {
                    checkNow();
                    resumed.run();
                });
        boolean first = ownChannels.isEmpty();
        OwnChannel own = new OwnChannel(channel, resumed);
        ownChannels.add(own);
        if (first) checkFirst(channel);
        return () -> {
            ownChannels.remove(own);
            // It may have been on its way to this channel.
            latest = null;
            subscription.close();
        };
    }

    /** Other channels may have other subscribers, who would not understand the numbers. */
    private static boolean isOwn(String channel) {
        return channel.contains(Keys.channel("")) || channel.contains(Keys.meetingChannel(""));
    }

    private boolean isEcho(String message) {
        if (!message.startsWith(ECHO)) return false;
        Echo expected = latest;
        if (expected != null && message.equals(expected.text)) expected.arrived();
        return true;
    }

    private void checkFirst(String channel) {
        if (!Blocking.atMost(FIRST_ANSWER, send(channel).answer)) countsReceivers = false;
        checkAfter(PATIENCE.nanos(0));
    }

    /** Starts anew, because a connection was replaced. */
    void checkNow() {
        latest = null;
        if (!ownChannels.isEmpty()) checkAfter(0);
    }

    private void checkAfter(long delay) {
        timers.set(next, time.nanos() + delay, 0);
        if (closed) stop();
    }

    /** Looks whether the last number has arrived, and sends another. */
    private void check() {
        String channel = ownChannels.stream().findFirst().map(OwnChannel::name).orElse(null);
        if (channel == null) return;
        // Whatever fails below, there is a next time.
        checkAfter(INTERVAL);
        if (!activity.isActive()) return;
        Echo last = latest;
        Outcome outcome = last == null || !messages.isUp() ? Outcome.UNKNOWN : last.outcome.get();
        if (outcome == Outcome.ARRIVED) missing = replaced = 0;
        if (outcome == Outcome.PUBLISHED && ++missing == 2) {
            replace();
            return;
        }
        send(channel);
        checkAfter(
                switch (outcome) {
                    case ARRIVED -> INTERVAL * 3 / 4 + Randomness.jitter(time).nextLong(INTERVAL / 2);
                    case REFUSED -> REFUSED_INTERVAL;
                    case PUBLISHED, UNKNOWN -> PATIENCE.nanos(replaced);
                });
    }

    private void stop() {
        timers.cancel(next);
        timers.disarmIfEmpty();
    }

    private void replace() {
        if (replaced++ == 0)
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The pub/sub heartbeat does not arrive, perhaps after a switchover: replacing the pub/sub connection."
                            + " Until then waiters rely on polling.");
        missing = 0;
        latest = null;
        // Perhaps the new connection leads to the right server, and the commands still go to the old one.
        if (replaced == 2) commands.drop();
        messages.reset();
        checkAfter(PATIENCE.nanos(replaced));
    }

    /** Whoever listens asks for what it holds and waits for, as after a gap. */
    private void askForAll() {
        ownChannels.forEach(each -> each.resumed().run());
    }

    private Echo send(String channel) {
        Echo echo = new Echo();
        latest = echo;
        commands.command(CommandConnection.script("EVAL", SCRIPT, List.of(), List.of(channel, echo.text)))
                .whenComplete(echo::answered);
        return echo;
    }

    /**
     * A cluster client leaves a node that is not up, such as a busy one. A node that is out of memory counts as up: the others are
     * likely to be full too, and the client would move from node to node for hours.
     */
    @Override
    public boolean isUp() {
        return messages.isUp() || retries.awaitsMemory();
    }

    @Override
    public void reset() {
        messages.reset();
    }

    @Override
    public void close() {
        closed = true;
        retries.close();
        stop();
        messages.close();
    }

    private enum Outcome {
        /** There was no answer, or a connection is being replaced. */
        UNKNOWN,
        /** The user lacks a right, or the server a command. */
        REFUSED,
        /** The server has published the number, but it has not arrived. */
        PUBLISHED,
        ARRIVED
    }

    /** One number on its way. */
    private final class Echo {

        private final String text =
                ECHO + Long.toUnsignedString(Randomness.jitter(time).nextLong(), Character.MAX_RADIX);
        private final CompletableFuture<@Nullable Void> answer = new CompletableFuture<>();
        private final AtomicReference<Outcome> outcome = new AtomicReference<>(Outcome.UNKNOWN);
        private final long sent = time.nanos();

        void arrived() {
            outcome.set(Outcome.ARRIVED);
        }

        void answered(@Nullable List<String> reply, @Nullable Throwable failure) {
            if (failure != null && ServerProbe.isRefusal(failure)) {
                // Whoever cannot find out whether receivers are counted must not rely on it.
                countsReceivers = false;
                outcome.compareAndSet(Outcome.UNKNOWN, Outcome.REFUSED);
            } else if (reply != null && reply.size() == 3 && reply.get(2).equals(text)) {
                countsReceivers = reply.get(0).equals("1");
                outcome.compareAndSet(Outcome.UNKNOWN, Outcome.PUBLISHED);
                activity.heartbeat();
                // Questions follow each other, so only one answer is looked at a time.
                if (clock.hasPassedUs(sent, Long.parseLong(reply.get(1)))) {
                    Gaps.noticed();
                    askForAll();
                }
            }
            answer.complete(null);
        }
    }
}
