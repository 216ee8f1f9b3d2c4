package dev.holdfast.redis.jedis.connection;

import dev.holdfast.redis.Credentials;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.connection.FlatReply;
import dev.holdfast.redis.connection.Subscriptions.Channels;
import dev.holdfast.redis.connection.Subscriptions.Listener;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisDataException;

/** The channels of one connection. */
final class JedisChannels implements Channels, ReconnectingWire.Reader {

    private final ReconnectingWire wire;

    /** Guards changes of the fields below, and the order of what is written. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Read without the lock, so that no notification waits for a virtual thread that subscribes. */
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    /** The requests that the server has not answered yet, oldest first. */
    private final Queue<Request> unanswered = new ArrayDeque<>();

    /** Opens the connection. Blocks until the attempt's timeout at the longest. */
    JedisChannels(ConnectAttempt attempt, Supplier<Wire> connect) {
        mustNotWait();
        wire = attempt.open(() -> new ReconnectingWire(connect, this), ReconnectingWire::close);
        wire.start();
    }

    /**
     * A command that the server has not answered.
     *
     * @param refused null if all that wait for a first confirmation are told of a refusal
     */
    private record Request(Runnable done, @Nullable Consumer<JedisDataException> refused) {}

    private static void mustNotWait() {
        if (ReconnectingWire.reads(Thread.currentThread())) throw ConnectAttempt.wouldWaitForItself("subscribe");
    }

    @Override
    public void add(Listener listener) {
        mustNotWait();
        lock.lock();
        try {
            listeners.add(listener);
            Wire current = wire.current();
            if (current != null) request(current, listener);
        } finally {
            lock.unlock();
        }
    }

    /**
     * A connection with subscriptions takes no login, by the older protocol. So it ends them, logs in and subscribes again, in one
     * write, which the server reads at once. In case that it does not, each listener asks for all, as after a gap.
     */
    @Override
    public CompletionStage<?> logIn(Credentials credentials) {
        CompletableFuture<@Nullable Void> answer = new CompletableFuture<>();
        lock.lock();
        try {
            Wire current = wire.current();
            // The next connection logs in by itself.
            if (current == null) return CompletableFuture.completedFuture(null);
            List<String> names =
                    listeners.stream().map(Listener::channel).distinct().toList();
            for (String name : names) {
                unanswered.add(new Request(() -> {}, null));
                current.write(Wire.encoded(List.of("UNSUBSCRIBE", name)));
            }
            unanswered.add(new Request(() -> answer.complete(null), answer::completeExceptionally));
            current.write(Wire.encoded(Wire.auth(credentials)));
            for (Listener listener : listeners) {
                unanswered.add(new Request(listener::confirmed, null));
                current.write(Wire.encoded(List.of("SUBSCRIBE", listener.channel())));
            }
            current.flush();
        } catch (RuntimeException e) {
            drop();
            answer.complete(null);
        } finally {
            lock.unlock();
        }
        return answer;
    }

    private void request(Wire current, Listener listener) {
        unanswered.add(new Request(listener::confirmed, null));
        try {
            current.send(List.of("SUBSCRIBE", listener.channel()));
        } catch (RuntimeException e) {
            current.cut();
        }
    }

    @Override
    public void remove(Listener listener) {
        lock.lock();
        try {
            if (!listeners.remove(listener)) return;
            Wire current = wire.current();
            if (current == null || !on(listener.channel()).isEmpty()) return;
            unanswered.add(new Request(() -> {}, null));
            current.send(List.of("UNSUBSCRIBE", listener.channel()));
        } catch (RuntimeException e) {
            // The connection is gone, and the subscription with it.
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isUp() {
        return wire.current() != null;
    }

    @Override
    public void drop() {
        wire.drop();
    }

    @Override
    public void close() {
        wire.close();
    }

    @Override
    public void opened(Wire opened, boolean again) {
        lock.lock();
        try {
            listeners.forEach(listener -> request(opened, listener));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void received(@Nullable Object reply) {
        if (reply instanceof JedisDataException refusal) {
            refused(refusal);
            return;
        }
        List<String> parts = FlatReply.of(reply);
        if (!Wire.isMessage(parts.get(0))) {
            Request answered = next();
            if (answered != null) answered.done.run();
            return;
        }
        on(parts.get(1)).forEach(listener -> listener.received(parts.get(2)));
    }

    /** A first subscription fails. Later ones are tried again on a new connection: the server may be busy. */
    private void refused(JedisDataException refusal) {
        Request request = next();
        if (request != null && request.refused != null) {
            request.refused.accept(refusal);
            return;
        }
        boolean first = false;
        for (Listener listener : on(null)) first |= listener.refused(refusal);
        if (!first) drop();
    }

    /** @param channel null for all */
    private List<Listener> on(@Nullable String channel) {
        return listeners.stream()
                .filter(each -> channel == null || each.channel().equals(channel))
                .toList();
    }

    private @Nullable Request next() {
        lock.lock();
        try {
            return unanswered.poll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void broken(Throwable cause) {
        lock.lock();
        try {
            unanswered.clear();
        } finally {
            lock.unlock();
        }
    }
}
