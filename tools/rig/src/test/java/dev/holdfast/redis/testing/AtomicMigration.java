package dev.holdfast.redis.testing;

import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.opentest4j.TestAbortedException;

/**
 * Migrates slots atomically: the servers copy all keys while they are in use, and then change the owner of all slots
 * at once. Redis supports this from 8.4 on, Valkey from 9.0 on, each with its own commands.
 */
public enum AtomicMigration {
    REDIS("MIGRATION IMPORT") {
        @Override
        void begin(String first, String last, RedisServer from, RedisServer to) {
            String task = to.command("CLUSTER", "MIGRATION", "IMPORT", first, last);
            if (task.startsWith("-")) throw new IllegalStateException("CLUSTER MIGRATION: " + task);
        }

        @Override
        String progress(RedisServer from, RedisServer to) {
            return to.command("CLUSTER", "MIGRATION", "STATUS", "ALL");
        }
    },

    VALKEY("MIGRATESLOTS") {
        @Override
        void begin(String first, String last, RedisServer from, RedisServer to) {
            String node = to.command("CLUSTER", "MYID");
            String reply = from.command("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", first, last, "NODE", node);
            if (!reply.equals("OK")) throw new IllegalStateException("CLUSTER MIGRATESLOTS: " + reply);
        }

        @Override
        String progress(RedisServer from, RedisServer to) {
            return from.command("CLUSTER", "GETSLOTMIGRATIONS");
        }
    };

    private final String words;

    AtomicMigration(String words) {
        this.words = words;
    }

    /**
     * Returns the form that this server supports.
     *
     * @throws TestAbortedException if the server supports none
     */
    public static AtomicMigration of(RedisServer server) {
        String help = server.command("CLUSTER", "HELP");
        for (AtomicMigration each : values()) if (help.contains(each.words)) return each;
        throw new TestAbortedException("this server moves slots key by key only; it takes Redis 8.4 or Valkey 9.0");
    }

    /** Migrates these slots, which must have the same owner; returns when all nodes know the new one. */
    public void move(ClusterServers cluster, int first, int last, RedisServer to) {
        RedisServer from = cluster.primaryOf(first);
        begin(Integer.toString(first), Integer.toString(last), from, to);
        Awaitility.await("slots to move")
                .pollInterval(20, TimeUnit.MILLISECONDS)
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> cluster.primaryOf(first) == to && cluster.primaryOf(last) == to);
        cluster.awaitHealthy();
    }

    abstract void begin(String first, String last, RedisServer from, RedisServer to);

    abstract String progress(RedisServer from, RedisServer to);
}
