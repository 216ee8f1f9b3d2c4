package dev.holdfast.bench.trial;

import com.sun.management.OperatingSystemMXBean;
import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.util.Properties;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Reads the statistics of the server, and the CPU time of this process. Connects to the server directly, even if the
 * load goes through a proxy.
 */
public final class Meter implements AutoCloseable {

    private static final OperatingSystemMXBean PROCESS =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    private static final String CALLS = "cmdstat_";
    private static final double RARE = 0.01;

    private final RedisClient client;
    private final StatefulRedisConnection<String, String> connection;

    public Meter(String uri) {
        client = RedisClient.create(uri);
        connection = client.connect();
    }

    /**
     * Counts at one moment.
     *
     * @param clientNanos CPU time of the client process
     * @param server what the server tells about itself
     */
    public record Reading(long nanos, long clientNanos, Properties server) {

        /** Adds the cost of each operation since an earlier reading. */
        public Sample costs(Reading since, long operations, Sample sample) {
            double ops = Math.max(1, operations);
            double commands = 0;
            for (String field : server.stringPropertyNames()) {
                // Calls by command, without those of this meter: cmdstat_get:calls=21,usec=175,...
                if (!field.startsWith(CALLS) || field.equals("cmdstat_info")) continue;
                double calls = more(since, field) / ops;
                if (calls >= RARE) sample.calls().put(field.substring(CALLS.length()), calls);
                commands += calls;
            }
            return sample.with(Metric.COMMANDS, commands)
                    .with(Metric.READS, more(since, "total_reads_processed") / ops)
                    .with(Metric.BYTES, more(since, "total_net_input_bytes", "total_net_output_bytes") / ops)
                    .with(Metric.SERVER_CPU, serverMicros(since) / ops)
                    .with(Metric.CLIENT_CPU, (clientNanos - since.clientNanos) / 1e3 / ops);
        }

        /** Adds the CPU load since an earlier reading, in percent of one core. */
        public Sample loads(Reading since, Sample sample) {
            double elapsed = nanos - since.nanos;
            return sample.with(Metric.CLIENT_LOAD, 100 * (clientNanos - since.clientNanos) / elapsed)
                    .with(Metric.SERVER_LOAD, 100 * serverMicros(since) * 1e3 / elapsed);
        }

        private double serverMicros(Reading since) {
            return more(since, "used_cpu_user", "used_cpu_sys") * 1e6;
        }

        private double more(Reading since, String... fields) {
            return Stream.of(fields)
                    .mapToDouble(field -> number(field) - since.number(field))
                    .sum();
        }

        private double number(String field) {
            return Double.parseDouble(server.getProperty(field, "0").replaceAll("^calls=|,.*", ""));
        }
    }

    public Reading read() {
        Properties server = info();
        return new Reading(System.nanoTime(), cpuNanos(), server);
    }

    /** The server's answer has the format of a properties file. */
    private Properties info() {
        Properties info = new Properties();
        try {
            info.load(new StringReader(connection.sync().info("all")));
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        return info;
    }

    /** The CPU time of this process, all threads together. */
    public static long cpuNanos() {
        return PROCESS.getProcessCpuTime();
    }

    /** For how long this JVM has compiled so far. */
    static long compilingMillis() {
        return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
    }

    /** The median round trip of many commands that do nothing, in microseconds. */
    public static double pingMicros(String uri) {
        Histogram nanos = new Histogram(3);
        try (RedisClient client = RedisClient.create(uri)) {
            RedisCommands<String, String> redis = client.connect().sync();
            for (int ping = 0; ping < 700; ping++) {
                long asked = System.nanoTime();
                redis.ping();
                // The first ones run interpreted code.
                if (ping >= 200) nanos.recordValue(System.nanoTime() - asked);
            }
        }
        return nanos.getValueAtPercentile(50) / 1e3;
    }

    public String server() {
        Properties info = info();
        String valkey = info.getProperty("valkey_version");
        return valkey == null ? "Redis " + info.getProperty("redis_version") : "Valkey " + valkey;
    }

    /** Deletes the keys that the load left behind. */
    public void clear(String pattern) {
        ScanIterator<String> keys = ScanIterator.scan(
                connection.sync(), ScanArgs.Builder.matches(pattern).limit(1_000));
        while (keys.hasNext()) connection.async().unlink(keys.next());
        connection.sync().ping();
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
