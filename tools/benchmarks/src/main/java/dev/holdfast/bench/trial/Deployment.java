package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.rig.Cluster;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.Sentinels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The servers of one fleet, started for it alone, and the totals of their statistics. */
record Deployment(String uri, List<LocalRedis> processes) implements AutoCloseable {

    /**
     * The commands that the measured clients send. Redis also counts the commands inside scripts; these are all others,
     * because both libraries access data only from scripts. {@link Fleet} adds the one exception.
     */
    private static final Pattern SENT = Pattern.compile("(eval|fcall|script|[sp]?(un)?subscribe|ping|echo|hello|auth"
            + "|select|client|config|info|role|wait|cluster|asking|readonly|sentinel).*");

    private static final Pattern CALLS = Pattern.compile("cmdstat_(\\S+):calls=(\\d+)");

    /** The header of a cluster bus message in Redis 7. The bus has no byte counter, and a notification adds little. */
    private static final int BUS_MESSAGE_BYTES = 2_256;

    static Deployment single() {
        LocalRedis server = LocalRedis.start();
        return new Deployment(server.uri(), List.of(server));
    }

    /** A primary, two replicas and three Sentinels, with the default timings of Redis. */
    static Deployment sentinel() {
        Sentinels<LocalRedis> group = new Sentinels<>("fleet");
        group.form(LocalRedis::startProcess, LocalRedis::startSentinel, Duration.ofSeconds(30));
        for (LocalRedis sentinel : group.sentinels())
            sentinel.command("SENTINEL", "DEBUG", "info-period", "10000", "publish-period", "2000");
        List<LocalRedis> all = new ArrayList<>(group.sentinels());
        all.addAll(group.servers());
        return new Deployment(group.uri(), all);
    }

    /** Three primaries, with the default node timeout. */
    static Deployment cluster() {
        Cluster<LocalRedis> cluster = new Cluster<>(LocalRedis::startProcess);
        cluster.form(3, 0);
        cluster.servers().forEach(node -> node.command("CONFIG", "SET", "cluster-node-timeout", "15000"));
        return new Deployment(cluster.uri(), cluster.servers());
    }

    /** Totals since the start, under the metric that their rate has; and the connections that are open now. */
    Sample totals() {
        Sample totals = new Sample();
        for (LocalRedis process : processes) {
            String info = process.command("INFO", "all");
            double commands = field(info, "total_commands_processed");
            for (Matcher calls = CALLS.matcher(info); calls.find(); ) {
                if (!SENT.matcher(calls.group(1)).matches()) commands -= Long.parseLong(calls.group(2));
            }
            double bytes = field(info, "total_net_input_bytes") + field(info, "total_net_output_bytes");
            if (info.contains("_mode:sentinel")) add(totals, Metric.SENTINEL_COMMAND_RATE, commands);
            if (info.contains("_mode:cluster")) {
                String bus = process.command("CLUSTER", "INFO");
                double messages = field(bus, "cluster_stats_messages_publish_sent")
                        + field(bus, "cluster_stats_messages_publishshard_sent");
                add(totals, Metric.BUS_TRAFFIC, messages * BUS_MESSAGE_BYTES / 1e3);
                bytes += messages * BUS_MESSAGE_BYTES;
            }
            add(totals, Metric.COMMAND_RATE, commands);
            add(totals, Metric.TRAFFIC, bytes / 1e3);
            add(totals, Metric.SERVER_LOAD, 100 * (field(info, "used_cpu_user") + field(info, "used_cpu_sys")));
            add(totals, Metric.CONNECTIONS, field(info, "connected_clients"));
        }
        return totals;
    }

    private static void add(Sample totals, Metric metric, double value) {
        totals.values().merge(metric, value, Double::sum);
    }

    /** Zero if it is missing, as the counter of a bus message is before the first one. */
    private static double field(String info, String name) {
        Matcher value = Pattern.compile("(?m)^" + name + ":([\\d.]+)").matcher(info);
        return value.find() ? Double.parseDouble(value.group(1)) : 0;
    }

    @Override
    public void close() {
        processes.forEach(LocalRedis::close);
    }
}
