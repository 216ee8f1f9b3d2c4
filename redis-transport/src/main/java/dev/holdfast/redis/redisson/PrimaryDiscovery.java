package dev.holdfast.redis.redisson;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.failover.PrimaryResolver;
import dev.holdfast.redis.failover.PrimaryTransport;
import dev.holdfast.redis.failover.Sentinels;
import dev.holdfast.redis.internal.ErrorReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a primary that has replicas. It is resolved by asking all Sentinels that the application's client
 * knows at the time, because Redisson believes whichever Sentinel it asks next. Without Sentinels, Redisson's own choice is used.
 */
final class PrimaryDiscovery {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    private PrimaryDiscovery() {}

    static RedisTransport connect(Primary primary, ConnectAttempt attempt, Duration commandTimeout) {
        return PrimaryTransport.connect(
                resolver(primary, attempt, commandTimeout),
                new RedissonConnector(primary, attempt.timeout(), commandTimeout),
                attempt);
    }

    private static PrimaryResolver resolver(Primary primary, ConnectAttempt attempt, Duration commandTimeout) {
        Supplier<List<Supplier<CompletionStage<CommandConnection>>>> current = () -> primary.sentinels().stream()
                .<Supplier<CompletionStage<CommandConnection>>>map(
                        address -> new SentinelConnector(primary, address, commandTimeout))
                .toList();
        List<Supplier<CompletionStage<CommandConnection>>> sentinels = current.get();
        if (sentinels.isEmpty()) return new RedissonPrimaryResolver(primary);
        String name = sentinelNameOf(primary.address(), sentinels, attempt);
        if (name != null) return new Sentinels(name, current, TimeSource.system());
        LOG.log(
                System.Logger.Level.WARNING,
                "No Sentinel knows the primary {0}: the primary is taken from Redisson",
                primary.address());
        return new RedissonPrimaryResolver(primary);
    }

    /** A record, so that the connectors of one Sentinel are equal. */
    private record SentinelConnector(Primary primary, Address address, Duration commandTimeout)
            implements Supplier<CompletionStage<CommandConnection>> {

        @Override
        public CompletionStage<CommandConnection> get() {
            RedissonConnection connection =
                    new RedissonConnection(primary.sentinel(address), commandTimeout, ServerErrors::classify);
            return connection.open().handle((open, failure) -> {
                if (failure == null) return connection;
                throw ConnectAttempt.now(address.toString(), commandTimeout, ServerErrorText::of)
                        .toException(Futures.cause(failure), "cannot connect to " + address);
            });
        }
    }

    /**
     * The primary's name in the configuration of the Sentinels. The client's configuration contains it but does not
     * expose it.
     */
    private static @Nullable String sentinelNameOf(
            Address primary, List<Supplier<CompletionStage<CommandConnection>>> sentinels, ConnectAttempt attempt) {
        for (Supplier<CompletionStage<CommandConnection>> sentinel : sentinels) {
            try {
                CommandConnection connection =
                        attempt.await(sentinel.get().toCompletableFuture(), "cannot connect to a Sentinel");
                try {
                    String name = sentinelNameOf(primary, masters(connection, attempt));
                    if (name != null) return name;
                } finally {
                    connection.close();
                }
            } catch (BackendUnavailableException e) {
                // The next Sentinel may know.
                if (ErrorReply.rejectsLogin(e))
                    LOG.log(System.Logger.Level.WARNING, "A Sentinel refused the password: {0}", e.getMessage());
            }
        }
        return null;
    }

    private static List<String> masters(CommandConnection sentinel, ConnectAttempt attempt) {
        CompletableFuture<List<String>> reply =
                sentinel.command(List.of("SENTINEL", "MASTERS")).toCompletableFuture();
        return attempt.await(reply, "cannot ask a Sentinel");
    }

    /**
     * @param masters the fields of all primaries, names and values in turn; each primary begins with name, ip and
     *     port
     */
    private static @Nullable String sentinelNameOf(Address primary, List<String> masters) {
        for (int i = 0; i + 5 < masters.size(); i++) {
            if (masters.get(i).equals("name")
                    && masters.get(i + 2).equals("ip")
                    && masters.get(i + 3).equals(primary.host())
                    && masters.get(i + 5).equals(Integer.toString(primary.port()))) return masters.get(i + 1);
        }
        return null;
    }

    /** Resolves to the server to which the client writes at the moment. */
    private static final class RedissonPrimaryResolver implements PrimaryResolver {

        private static final long LONG = Duration.ofHours(1).toNanos();

        private record Choice(Address address, long since) {}

        private final Primary primary;
        private final TimeSource time = TimeSource.system();
        private final AtomicReference<@Nullable Choice> last = new AtomicReference<>();

        RedissonPrimaryResolver(Primary primary) {
            this.primary = primary;
        }

        @Override
        public CompletionStage<PrimaryStatus> resolve() {
            try {
                Address address = primary.address();
                long now = time.nanos();
                Choice before = last.get();
                // Nobody knows how long ago Redisson has made its first choice.
                if (before == null) last.set(new Choice(address, now - LONG));
                else if (!before.address.equals(address)) last.set(new Choice(address, now));
                long since = before != null && before.address.equals(address) ? before.since : now;
                return CompletableFuture.completedFuture(
                        new PrimaryStatus(address, false, Duration.ofNanos(before == null ? LONG : now - since)));
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public void close() {}
    }
}
