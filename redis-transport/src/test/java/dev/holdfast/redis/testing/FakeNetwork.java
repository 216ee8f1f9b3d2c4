package dev.holdfast.redis.testing;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.PubSubConnection;
import dev.holdfast.redis.connection.Redirection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One client's connections to fake servers, in virtual time and on one thread. No socket is opened: an address is only a key.
 * A command takes half of its link's round trip to reach the server, and its reply takes the other half.
 */
public final class FakeNetwork implements Connector {

    /** The command timeout of every connection. */
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final VirtualTime time;
    private final Map<Address, Link> links = new HashMap<>();
    private final Queue<Runnable> unread = new ArrayDeque<>();
    private boolean reading = true;

    /** Creates a network without servers. */
    public FakeNetwork(VirtualTime time) {
        this.time = time;
    }

    /** The address of the fake server with this number. */
    public static Address address(int number) {
        return new Address("127.0.0.1", number);
    }

    /** What a server throws to reply with this error. */
    public static RuntimeException error(String line) {
        return Redirection.classify(line);
    }

    /** Replies to the commands with which every connection starts; fails for any other. */
    public static List<String> handshake(List<String> command, String mode, String role) {
        return switch (command.get(0)) {
            case "HELLO" -> List.of("version", "8.0.0", "mode", mode, "role", role);
            case "INFO" -> List.of("maxmemory_policy:noeviction");
            case "PING" -> List.of("PONG");
            default -> throw new AssertionError("unexpected: " + command);
        };
    }

    /** Adds a server, which returns its reply to a command or throws an {@link #error}. */
    public Link add(Address address, Function<List<String>, List<String>> server) {
        Link link = new Link(server);
        links.put(address, link);
        return link;
    }

    /** Leaves all replies in their sockets until {@link #read()}, as a paused process does. */
    public void stopReading() {
        reading = false;
    }

    /** Delivers the replies that have arrived. */
    public void read() {
        reading = true;
        while (!unread.isEmpty()) unread.remove().run();
    }

    /** How many connections of either kind are open. */
    public int openConnections() {
        return links.values().stream().mapToInt(link -> link.open).sum();
    }

    @Override
    public CompletionStage<CommandConnection> connect(Address to) {
        Link link = links.get(to);
        return link.refusing
                ? CompletableFuture.failedFuture(refused())
                : CompletableFuture.completedFuture(new Commands(link));
    }

    @Override
    public PubSubConnection openPubSub(Address from, Duration timeout) {
        return new Messages(links.get(from));
    }

    private static BackendUnavailableException refused() {
        return BackendUnavailableException.transientFailure("connection refused", null);
    }

    private record Subscriber(Messages connection, String channel, Consumer<String> listener) {}

    /** The path from this client to one server. */
    public static final class Link {

        private final Function<List<String>, List<String>> server;
        private final List<Subscriber> subscribers = new ArrayList<>();
        private Duration roundTrip = Duration.ofMillis(2);
        private boolean refusing;
        private boolean losingRequests;
        private boolean losingReplies;
        private int open;
        private int forgotten;

        private Link(Function<List<String>, List<String>> server) {
            this.server = server;
        }

        /** Sets the round trip of later commands; 2 ms at first. */
        public void roundTrip(Duration duration) {
            roundTrip = duration;
        }

        /** Refuses connections and commands from now on. */
        public void refuse() {
            refusing = true;
        }

        /** Drops all requests from now on. */
        public void blackhole() {
            losingRequests = true;
        }

        /** Lets the server execute commands, and drops its replies. */
        public void loseReplies() {
            losingReplies = true;
        }

        /** Drops all requests on the connections that are open now, as a firewall does that has forgotten them. */
        public void forgetConnections() {
            forgotten++;
        }

        /** Ends all faults. */
        public void heal() {
            refusing = losingRequests = losingReplies = false;
        }

        /** How many subscriptions this client has at the server. */
        public int subscriptions() {
            return subscribers.size();
        }

        /** Delivers a message of the server to this client. */
        public void publish(String channel, String message) {
            for (Subscriber each : List.copyOf(subscribers))
                if (each.channel.equals(channel)) each.listener.accept(message);
        }
    }

    private final class Commands implements CommandConnection {

        private final Link link;
        private final List<CompletableFuture<List<String>>> inFlight = new ArrayList<>();
        private final int forgottenBefore;
        private boolean closed;

        Commands(Link link) {
            this.link = link;
            forgottenBefore = link.forgotten;
            link.open++;
        }

        @Override
        public CompletionStage<List<String>> command(List<String> parts) {
            if (!isUp()) return CompletableFuture.failedFuture(refused());
            CompletableFuture<List<String>> reply = new CompletableFuture<>();
            inFlight.add(reply);
            time.schedule(TIMEOUT.toNanos(), () -> deliver(() -> giveUp(reply)));
            long oneWay = link.roundTrip.toNanos() / 2;
            if (!link.losingRequests && link.forgotten == forgottenBefore)
                time.schedule(oneWay, () -> {
                    Runnable complete = execute(parts, reply);
                    if (!link.losingReplies) time.schedule(oneWay, () -> deliver(complete));
                });
            return reply;
        }

        private Runnable execute(List<String> parts, CompletableFuture<List<String>> reply) {
            try {
                List<String> value = link.server.apply(parts);
                return () -> reply.complete(value);
            } catch (RuntimeException error) {
                return () -> reply.completeExceptionally(error);
            }
        }

        private void deliver(Runnable event) {
            if (reading) event.run();
            else unread.add(event);
        }

        @SuppressWarnings("CollectionUndefinedEquality") // a future equals only itself
        private void giveUp(CompletableFuture<List<String>> reply) {
            inFlight.remove(reply);
            if (!reply.isDone()) reply.completeExceptionally(new OutcomeUnknownException("no reply", null));
        }

        @Override
        public boolean isUp() {
            return !closed && !link.refusing;
        }

        @Override
        public void drop() {
            List.copyOf(inFlight).forEach(this::giveUp);
        }

        @Override
        public void close() {
            if (!closed) link.open--;
            closed = true;
            drop();
        }
    }

    private static final class Messages implements PubSubConnection {

        private final Link link;
        private boolean closed;

        Messages(Link link) {
            this.link = link;
            link.open++;
        }

        @Override
        public Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed) {
            if (!isUp()) throw refused();
            Subscriber subscriber = new Subscriber(this, channel, messages);
            link.subscribers.add(subscriber);
            return () -> link.subscribers.remove(subscriber);
        }

        @Override
        public boolean isUp() {
            return !closed && !link.refusing;
        }

        @Override
        public void reset() {}

        @Override
        public void close() {
            if (!closed) link.open--;
            closed = true;
            link.subscribers.removeIf(each -> each.connection == this);
        }
    }
}
