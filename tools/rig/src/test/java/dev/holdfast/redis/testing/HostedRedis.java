package dev.holdfast.redis.testing;

import dev.holdfast.redis.testing.CommandProxy.Changes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * Redis as it can be rented: a server of one's own that behaves as the pages of a service describe it. What it refuses is
 * refused here, and what lies between clients and server changes commands and replies in the same way.
 */
public final class HostedRedis implements AutoCloseable {

    private static final String CLIENT = "tenant";

    /** The services that differ in what matters here. */
    @SuppressWarnings("ImmutableEnumChecker") // the lists are unmodifiable
    public enum Service {
        /** Google Memorystore for Redis: no CLIENT and no CONFIG, eviction of keys with an expiry. */
        MEMORYSTORE(
                "-acl -bgrewriteaof -bgsave -client -cluster -command -config -debug -lastsave -migrate -object -replicaof"
                        + " -save -shutdown"),

        /** Amazon ElastiCache with nodes of one's own. */
        ELASTICACHE("-config -debug -migrate -replicaof -slaveof -save -bgsave -bgrewriteaof -shutdown -sync -psync"),

        /**
         * Amazon ElastiCache Serverless: one endpoint before a cluster. All channels belong to a slot, and a script reaches
         * only those of its own.
         */
        SERVERLESS(
                "-config -debug -migrate -replicaof -slaveof -save -bgsave -bgrewriteaof -shutdown -sync -psync"
                        + " -client|caching -client|getredir -client|id -client|info -client|kill -client|list -client|no-evict"
                        + " -client|pause -client|tracking -client|trackinginfo -client|unblock -client|unpause -fcall -fcall_ro"
                        + " -function -keys -lastsave -latency -memory -monitor -move -object -psubscribe -punsubscribe"
                        + " -pubsub|numpat -script|kill -slowlog -swapdb -wait",
                "--cluster-enabled",
                "yes"),

        /**
         * Redis Enterprise behind its proxy: Redis Cloud, Azure Managed Redis. Whether a script sees the subscribers of the
         * proxy is not known: here it does not.
         */
        ENTERPRISE(
                "-config -asking -bgrewriteaof -bgsave -cluster -lastsave -move -replicaof -reset -role -save -select -shutdown");

        private final List<String> rights;
        private final List<String> settings;

        Service(String rights, String... settings) {
            this.rights = List.of(rights.split(" "));
            this.settings = List.of(settings);
        }
    }

    private final RedisServer server;
    private final @Nullable CommandProxy proxy;

    private final boolean isCluster;

    private HostedRedis(RedisServer server, @Nullable CommandProxy proxy, boolean isCluster) {
        this.server = server;
        this.proxy = proxy;
        this.isCluster = isCluster;
    }

    /** Starts a server that behaves like this service. */
    public static HostedRedis start(Service service) {
        if (service == Service.SERVERLESS && RedisServer.isOlderThanSeven())
            throw new TestAbortedException("the ACL of Redis 6.2 cannot deny a subcommand");
        List<String> settings = new ArrayList<>(List.of("--maxmemory-policy", "volatile-lru"));
        settings.addAll(service.settings);
        RedisServer server = RedisServer.start(settings.toArray(String[]::new));
        List<String> user = new ArrayList<>(List.of("ACL", "SETUSER", CLIENT, "on", ">" + CLIENT, "~*", "&*", "+@all"));
        user.addAll(service.rights);
        String reply = server.command(user.toArray(String[]::new));
        if (!reply.equals("OK")) throw new IllegalStateException(reply);
        CommandProxy proxy = switch (service) {
            case MEMORYSTORE, ELASTICACHE -> null;
            case SERVERLESS -> oneEndpoint(server);
            case ENTERPRISE -> new CommandProxy(server, new Enterprise());
        };
        return new HostedRedis(server, proxy, service == Service.SERVERLESS);
    }

    /** Before a cluster of one node, which announces the address of the proxy. */
    private static CommandProxy oneEndpoint(RedisServer server) {
        CommandProxy proxy = new CommandProxy(server, new Serverless());
        server.config("cluster-announce-ip", "127.0.0.1");
        server.config("cluster-announce-port", Integer.toString(proxy.port()));
        server.command("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        Awaitility.await()
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> server.command("CLUSTER", "INFO").contains("cluster_state:ok"));
        return proxy;
    }

    /** The address for clients, with user and password. That of a cluster names its endpoint twice, to look like one. */
    public String uri() {
        String endpoint = "127.0.0.1:" + (proxy == null ? server.port() : proxy.port());
        return "redis://" + CLIENT + ":" + CLIENT + "@" + endpoint + (isCluster ? "," + endpoint : "");
    }

    /** Sends a command as the service itself. */
    public String command(String... words) {
        return server.command(words);
    }

    @Override
    public void close() {
        if (proxy != null) proxy.close();
        server.close();
    }

    private static boolean isScript(List<String> words) {
        return words.get(0).toUpperCase(Locale.ROOT).startsWith("EVAL");
    }

    /** The text of a script with other lines in front of its first one, which may be {@code #!lua}. */
    private static List<String> within(List<String> script, String lua) {
        List<String> changed = new ArrayList<>(script);
        String text = script.get(1);
        int first = text.startsWith("#!") ? text.indexOf('\n') + 1 : 0;
        changed.set(1, text.substring(0, first) + lua + " " + text.substring(first));
        return changed;
    }

    private static final class Serverless implements Changes {

        @Override
        public List<String> command(List<String> words) {
            String operation = words.get(0).toUpperCase(Locale.ROOT);
            if (operation.equals("SUBSCRIBE") || operation.equals("UNSUBSCRIBE") || operation.equals("PUBLISH")) {
                List<String> sharded = new ArrayList<>(words);
                sharded.set(0, "S" + operation);
                return sharded;
            }
            if (!isScript(words)) return words;
            if (words.get(2).equals("0"))
                return CommandProxy.refusal("ERR Lua scripts without any input keys are not supported.");
            if (operation.equals("EVALSHA")) return CommandProxy.refusal("NOSCRIPT No matching script.");
            List<String> changed = new ArrayList<>(words);
            changed.set(
                    1,
                    words.get(1)
                            .replace("'PUBLISH'", "'SPUBLISH'")
                            .replace("'NUMSUB'", "'SHARDNUMSUB'")
                            .replace("'CHANNELS'", "'SHARDCHANNELS'"));
            return changed;
        }

        @Override
        public String reply(String value) {
            return value.replace(CommandProxy.bulk("ssubscribe"), CommandProxy.bulk("subscribe"))
                    .replace(CommandProxy.bulk("sunsubscribe"), CommandProxy.bulk("unsubscribe"))
                    .replace(CommandProxy.bulk("smessage"), CommandProxy.bulk("message"));
        }
    }

    private static final class Enterprise implements Changes {

        /** Publishes, and counts nobody. */
        private static final String COUNTS_NOBODY =
                "local real = redis local function blind(run) return function(name, ...)"
                        + " name = string.upper(name) if name == 'INFO' then error('ERR This Redis command is not allowed from script') end"
                        + " local reply = run(name, ...) if name == 'PUBLISH' then return 0 end"
                        + " if name == 'PUBSUB' and string.upper((...)) == 'NUMSUB' then for i = 2, #reply, 2 do reply[i] = 0 end end"
                        + " return reply end end"
                        + " local redis = setmetatable({call = blind(real.call), pcall = blind(real.pcall)}, {__index = real})";

        @Override
        public List<String> command(List<String> words) {
            if (!isScript(words)) return words;
            if (words.get(0).equalsIgnoreCase("EVALSHA")) return CommandProxy.refusal("NOSCRIPT No matching script.");
            return within(words, COUNTS_NOBODY);
        }

        @Override
        public String reply(String value) {
            int hidden = value.indexOf("maxmemory_policy:");
            if (hidden < 0 || "$=".indexOf(value.charAt(0)) < 0) return value;
            String text = value.substring(value.indexOf("\r\n") + 2, value.length() - 2);
            return CommandProxy.bulk(String.join(
                    "\r\n",
                    Arrays.stream(text.replaceFirst("^txt:", "").split("\r\n", -1))
                            .filter(line -> !line.startsWith("maxmemory_policy:") && !line.startsWith("aof_enabled:"))
                            .toList()));
        }

        /** Six hundred seconds there. */
        @Override
        public Duration longestSilence() {
            return Duration.ofSeconds(6);
        }
    }
}
