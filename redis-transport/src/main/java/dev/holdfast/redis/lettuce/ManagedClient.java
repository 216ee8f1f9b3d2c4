package dev.holdfast.redis.lettuce;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.ClientOptions.ReauthenticateBehavior;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SocketOptions.KeepAliveOptions;
import io.lettuce.core.SocketOptions.TcpUserTimeoutOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.event.Event;
import io.lettuce.core.event.EventBus;
import io.lettuce.core.metrics.CommandLatencyRecorder;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.lettuce.core.resource.EpollProvider;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;

/** A Lettuce client with the settings and threads that this library needs. */
final class ManagedClient {

    /**
     * The most commands in flight; further ones are refused, as they would wait longer than any caller does. This is
     * the smallest number for which Lettuce does not preallocate two queues of this size for each connection, see its
     * {@code LettuceFactories}.
     */
    private static final int REQUEST_QUEUE = 200_001;

    /** A connection whose data is not acknowledged for this long is dead. */
    private static final Duration UNACKNOWLEDGED_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Random within a growing range, so that the clients of a server do not all reconnect at once. At most 1 s, including the
     * 100 ms tick of Lettuce's timer.
     */
    static final Delay RECONNECT_DELAY =
            Delay.fullJitter(Duration.ofMillis(20), Duration.ofMillis(900), 20, TimeUnit.MILLISECONDS);

    /** Nobody can subscribe to the events of this client. */
    private static final EventBus NO_EVENTS = new EventBus() {
        @Override
        @SuppressWarnings("deprecation") // as long as Lettuce has it
        public Flux<Event> get() {
            return Flux.empty();
        }

        @Override
        public void publish(Event event) {}
    };

    private final SharedEventLoop eventLoop;
    private final RedisClient client;

    ManagedClient(RedisURI uri, Certificates certificates, Duration connectTimeout, SharedEventLoop eventLoop) {
        this.eventLoop = eventLoop;
        client = new AsyncOnlyClient(eventLoop.acquire(), uri);
        client.setOptions(options(certificates, connectTimeout));
    }

    /** The resources of a managed client. */
    static ClientResources.Builder resources() {
        return ClientResources.builder()
                .commandLatencyRecorder(CommandLatencyRecorder.disabled())
                .eventBus(NO_EVENTS)
                .nettyCustomizer(Reconnector.installing(RECONNECT_DELAY, ManagedClient::addHandlers))
                .reconnectDelay(RECONNECT_DELAY);
    }

    private static void addHandlers(Channel channel) {
        HelloFallback.addTo(channel);
        AbortOnClose.addTo(channel);
        // Ahead of TLS, so that a batch becomes one record.
        channel.pipeline().addLast(new FlushBatching());
    }

    RedisClient client() {
        return client;
    }

    /** Closes the connections, stops the threads if this is their last client, and waits for both. */
    void close() {
        CompletableFuture<List<Thread>> ending = new CompletableFuture<>();
        client.shutdownAsync(0, 0, TimeUnit.SECONDS)
                .whenComplete((done, failure) -> ending.complete(eventLoop.release()));
        Termination.await(ending);
    }

    private static ClientOptions options(Certificates certificates, Duration connectTimeout) {
        return withRequiredOptions(ClientOptions.builder()
                .socketOptions(socket(connectTimeout))
                .sslOptions(certificates.options(connectTimeout))
                .reauthenticateBehavior(ReauthenticateBehavior.ON_NEW_CREDENTIALS)
                .build());
    }

    /** Returns these options, changed where they concern the timeouts of commands and reconnecting. */
    static ClientOptions withRequiredOptions(ClientOptions options) {
        return options.mutate()
                .autoReconnect(true)
                .suspendReconnectOnProtocolFailure(false)
                // Commands fail at once while the connection is down, and if they were in flight when it broke.
                .disconnectedBehavior(DisconnectedBehavior.REJECT_COMMANDS)
                .requestQueueSize(REQUEST_QUEUE)
                // PendingCommands has one timer for all commands.
                .timeoutOptions(TimeoutOptions.create())
                .build();
    }

    private static SocketOptions socket(Duration connectTimeout) {
        SocketOptions.Builder socket = SocketOptions.builder()
                .connectTimeout(connectTimeout)
                .tcpNoDelay(true)
                .keepAlive(true);
        if (canTuneKeepAlive()) {
            socket.keepAlive(KeepAliveOptions.builder()
                    .enable()
                    .idle(Duration.ofSeconds(5))
                    .interval(Duration.ofSeconds(2))
                    .count(3)
                    .build());
        }
        // Only the native transport has this option. Otherwise PendingCommands notices dead connections.
        if (EpollProvider.isAvailable()) {
            socket.tcpUserTimeout(TcpUserTimeoutOptions.builder()
                    .enable()
                    .tcpUserTimeout(UNACKNOWLEDGED_TIMEOUT)
                    .build());
        }
        return socket.build();
    }

    /** Lettuce does not connect with keep-alive times that it cannot set, as in a runtime without the module jdk.net. */
    private static boolean canTuneKeepAlive() {
        try {
            Class.forName("jdk.net.ExtendedSocketOptions");
            return true;
        } catch (ClassNotFoundException e) {
            return EpollProvider.isAvailable();
        }
    }
}
