package dev.holdfast.redis.testing;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.PendingCommands;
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
 * A command takes half of its link's round trip to reach the server, and its reply takes the other half. Timeouts and the
 * detection of dead connections are those of the real {@link PendingCommands}.
 */
public final class FakeNetwork implements Connector {

    /** The command timeout of every connection. */
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final VirtualTime time;
    private final Map<Address, Link> links = new HashMap<>();
    private final Queue<Runnable> unread = new ArrayDeque<>();
    private boolean reading = true;
    private int aborts;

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
        return new ErrorLine(line);
    }

    private static final class ErrorLine extends RuntimeException {

        private static final long serialVersionUID = 1;

        ErrorLine(String line) {
            super(line);
        }
    }

    /** Replies to the commands with which every connection starts; fails for any other. */
    public static List<String> handshake(List<String> command, String mode, String role) {
        return switch (command.get(0)) {
            case "HELLO" -> List.of("version", "8.0.0", "mode", mode, "role", role);
            case "INFO" -> List.of("maxmemory_policy:noeviction");
            case "PING" -> List.of("PONG");
            case "CLIENT" -> throw error("ERR unknown command");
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

    /** How many sockets were aborted, because a command in flight must not run late. */
    public int aborts() {
        return aborts;
    }

    /** How many connections of either kind are open. */
    public int openConnections() {
        return links.values().stream().mapToInt(link -> link.open).sum();
    }

    @Override
    public CompletionStage<CommandConnection> connect(Address to) {
        return open(links.get(to), TIMEOUT);
    }

    private CompletionStage<CommandConnection> open(Link link, Duration timeout) {
        return link.refusing
                ? CompletableFuture.failedFuture(refused())
                : CompletableFuture.completedFuture(new Commands(link, timeout));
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
        private int drops;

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

        /** How often this client has dropped a command connection in order to reconnect. */
        public int drops() {
            return drops;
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

    private void deliver(Runnable event) {
        if (reading) event.run();
        else unread.add(event);
    }

    /** Its timers wait while the process does not read. */
    private final class ProcessTime implements TimeSource {

        @Override
        public long nanos() {
            return time.nanos();
        }

        @Override
        public long wallMillis() {
            return time.wallMillis();
        }

        @Override
        public Subscription schedule(long delayNanos, Runnable task) {
            return time.schedule(delayNanos, () -> deliver(task));
        }
    }

    private final class Commands implements CommandConnection {

        private final Link link;
        private final PendingCommands pending;
        private int forgottenBefore;
        private int socket;
        private boolean closed;

        Commands(Link link, Duration timeout) {
            this.link = link;
            pending = new PendingCommands(
                    new ProcessTime(), timeout, Redirection::classify, thread -> false, this::drop, this::openAnother);
            forgottenBefore = link.forgotten;
            link.open++;
        }

        @Override
        public CompletionStage<List<String>> command(List<String> parts) {
            return command(parts, false);
        }

        @Override
        public CompletionStage<List<String>> command(List<String> parts, boolean untimed) {
            return send(parts, untimed, false);
        }

        @Override
        public CompletionStage<List<String>> write(List<String> parts, boolean untimed) {
            return send(parts, untimed, true);
        }

        private CompletionStage<List<String>> send(List<String> parts, boolean untimed, boolean write) {
            if (closed) return pending.notSent(this, true);
            if (link.refusing || (!untimed && pending.isSilent())) return CompletableFuture.failedFuture(refused());
            PendingCommands.Command command = pending.begin(parts, null, untimed, write, failure -> {});
            command.markSent();
            int sentOn = socket;
            long oneWay = link.roundTrip.toNanos() / 2;
            if (!link.losingRequests && link.forgotten == forgottenBefore)
                time.schedule(oneWay, () -> {
                    Runnable reply = execute(parts, command);
                    if (!link.losingReplies)
                        time.schedule(
                                oneWay,
                                () -> deliver(() -> {
                                    if (socket == sentOn) reply.run();
                                }));
                });
            return command.outcome();
        }

        private Runnable execute(List<String> parts, PendingCommands.Command command) {
            try {
                List<String> value = link.server.apply(parts);
                return () -> command.received(value, null);
            } catch (ErrorLine error) {
                return () -> command.received(List.of(), error.getMessage());
            }
        }

        @Override
        public CompletionStage<CommandConnection> openAnother(Duration extraTimeout) {
            return open(link, TIMEOUT.plus(extraTimeout));
        }

        @Override
        public boolean isUp() {
            return !closed && !link.refusing && !pending.isSilent();
        }

        @Override
        public void drop() {
            if (!closed) link.drops++;
            if (!pending.mayRunLate()) aborts++;
            socket++;
            forgottenBefore = link.forgotten;
            pending.broken(new IllegalStateException("the connection broke"));
        }

        @Override
        public void close() {
            if (!closed) link.open--;
            closed = true;
            pending.close();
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
