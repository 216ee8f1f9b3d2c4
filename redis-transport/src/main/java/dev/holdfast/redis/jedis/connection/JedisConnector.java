package dev.holdfast.redis.jedis.connection;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Credentials;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.ServerTraits;
import dev.holdfast.redis.cluster.ClusterTransport;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.CredentialsSource;
import dev.holdfast.redis.connection.Endpoint;
import dev.holdfast.redis.connection.PubSubConnection;
import dev.holdfast.redis.connection.Redirection;
import dev.holdfast.redis.connection.ServerProbe;
import dev.holdfast.redis.connection.ServerTransport;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.redis.connection.Subscriptions;
import dev.holdfast.redis.failover.PrimaryTransport;
import dev.holdfast.redis.failover.Sentinels;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import redis.clients.jedis.JedisClientConfig;

/**
 * Connects to the servers of one address: a single one, a cluster, or a primary that Sentinels name.
 *
 * @param config the application's settings, which apply where the address does not say otherwise
 * @param credentials those of the settings
 * @param sentinel whether it connects to Sentinels, which do not get the user and password of the address
 * @param connectTimeout for all steps of a connection together
 * @param commandTimeout how long to wait for the reply to a command
 */
public record JedisConnector(
        ServerUri uri,
        JedisClientConfig config,
        CredentialsSource credentials,
        boolean sentinel,
        Duration connectTimeout,
        Duration commandTimeout)
        implements Connector {

    /** Refuses what Jedis cannot connect to. */
    public JedisConnector {
        if (uri.socket() != null || uri.startTls())
            throw new IllegalArgumentException(
                    "uri must not begin with redis-socket:// or redis+tls://, to which Jedis cannot connect; Lettuce can");
    }

    /**
     * Prepares to connect to this address.
     *
     * @param config the application's settings, which apply where the address does not say otherwise
     * @param connectTimeout for all steps of a connection together
     * @param commandTimeout how long to wait for the reply to a command
     */
    public JedisConnector(ServerUri uri, JedisClientConfig config, Duration connectTimeout, Duration commandTimeout) {
        this(uri, config, new CredentialsSource(() -> Login.ask(config)), false, connectTimeout, commandTimeout);
    }

    private JedisConnector toSentinels() {
        return new JedisConnector(uri, config, credentials, true, connectTimeout, commandTimeout);
    }

    /**
     * Connects to whatever the address names.
     *
     * @throws dev.holdfast.lock.BackendUnavailableException if the server is unreachable or refuses
     */
    public RedisTransport open() {
        ConnectAttempt attempt = attempt(uri.toString());
        String primary = uri.primary();
        if (primary != null) {
            JedisConnector toSentinels = toSentinels();
            List<Supplier<CompletionStage<CommandConnection>>> sentinels = uri.hosts().stream()
                    .<Supplier<CompletionStage<CommandConnection>>>map(host -> () -> toSentinels.connect(host))
                    .toList();
            return PrimaryTransport.connect(
                    new Sentinels(primary, () -> sentinels, TimeSource.system()), this, attempt);
        }
        if (uri.hosts().size() == 1) {
            Address host = uri.hosts().get(0);
            CommandConnection commands =
                    attempt.open(() -> commands(host, ServerErrors::classify), CommandConnection::close);
            try {
                ServerTraits traits = ServerProbe.probe(attempt, commands::command);
                if (!traits.cluster()) return new ServerTransport(commands, openPubSub(host, connectTimeout), traits);
            } catch (RuntimeException e) {
                commands.close();
                throw e;
            }
            commands.close();
        }
        return ClusterTransport.open(this, uri.hosts(), List.of(), attempt, commandTimeout);
    }

    /**
     * The servers that take writes: the one of the address, the primary that a Sentinel names, or those of a cluster.
     *
     * @throws dev.holdfast.lock.BackendUnavailableException if nobody can be asked
     */
    public List<Endpoint> primaries() {
        String primary = uri.primary();
        if (primary != null) {
            List<String> answer = askAny(toSentinels(), List.of("SENTINEL", "GET-MASTER-ADDR-BY-NAME", primary));
            if (answer.size() < 2)
                throw BackendUnavailableException.permanentFailure("the Sentinels know no primary " + primary, null);
            return List.of(new Endpoint(new Address(answer.get(0), Integer.parseInt(answer.get(1))), this));
        }
        if (uri.hosts().size() == 1 && !isCluster())
            return List.of(new Endpoint(uri.hosts().get(0), this));
        String nodes = String.join("\n", askAny(this, List.of("CLUSTER", "NODES")));
        return ClusterTransport.primaries(this, nodes, uri.hosts());
    }

    private boolean isCluster() {
        try {
            return askAny(this, List.of("HELLO")).contains("cluster");
        } catch (HoldfastException e) {
            if (!ServerProbe.isRefusal(e)) throw e;
            // Some proxies and services refuse HELLO.
            return String.join("\n", askAny(this, List.of("INFO", "cluster"))).contains("cluster_enabled:1");
        }
    }

    private List<String> askAny(JedisConnector connector, List<String> command) {
        HoldfastException failure = null;
        for (Address host : uri.hosts()) {
            CommandConnection connection = null;
            try {
                connection = Futures.join(connector.connect(host));
                return Futures.join(connection.command(command));
            } catch (HoldfastException e) {
                // A refusal is more informative than an unreachable host.
                if (failure == null || Failures.isTransient(failure)) failure = e;
            } finally {
                if (connection != null) connection.close();
            }
        }
        throw failure == null ? new IllegalStateException("no host") : failure;
    }

    @Override
    public CompletionStage<CommandConnection> connect(Address to) {
        return connect(to, Redirection::classify);
    }

    private CompletionStage<CommandConnection> connect(Address to, Function<String, RuntimeException> toException) {
        return attempt(to.toString()).openAsync(() -> commands(to, toException), CommandConnection::close);
    }

    @Override
    public PubSubConnection openPubSub(Address from, Duration timeout) {
        return new Subscriptions(
                ConnectAttempt.now(from.toString(), timeout, Wire::serverError),
                opening -> new JedisChannels(opening, () -> wire(from)));
    }

    private CommandConnection commands(Address to, Function<String, RuntimeException> toException) {
        return new JedisCommands(
                to,
                () -> wire(to),
                commandTimeout,
                toException,
                extraTimeout -> new JedisConnector(
                                uri, config, credentials, sentinel, connectTimeout, commandTimeout.plus(extraTimeout))
                        .connect(to, toException));
    }

    private Wire wire(Address to) {
        // Neither Sentinels nor a password in the address concern the application's source.
        Credentials current = sentinel || uri.login().password() != null ? null : credentials.ask();
        Wire wire = new Wire(to, Login.of(uri, config, sentinel, connectTimeout, current));
        if (current != null) wire.loggedInBy(credentials, current);
        return wire;
    }

    private ConnectAttempt attempt(String target) {
        return ConnectAttempt.now(target, connectTimeout, Wire::serverError);
    }
}
