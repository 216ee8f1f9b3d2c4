package dev.holdfast.bench.report;

/** The measured values with their units. */
public enum Metric {
    THROUGHPUT("ops/s", "ops/s"),
    P50("p50", "us"),
    P99("p99", "us"),
    P999("p99.9", "us"),
    /** Operations of the most successful thread divided by those of the least successful one. */
    SHARE("max/min share", "x"),
    /** Time from the release in one JVM to the acquisition in another. */
    HANDOVER("hand-over p50", "us"),
    /** All commands that the server executed, including those inside scripts. */
    COMMANDS("commands/op", ""),
    /**
     * How often the server read from a socket. For one thread that waits for each answer, this is the number of round
     * trips.
     */
    READS("reads/op", ""),
    BYTES("bytes/op", ""),
    SERVER_CPU("server CPU/op", "us"),
    CLIENT_CPU("client CPU/op", "us"),
    /** Allocated by the threads of this JVM: those of the load and those of the client. */
    ALLOCATED("allocated/op", "bytes"),
    /** Percentage of one core. */
    CLIENT_LOAD("client CPU", "%"),
    SERVER_LOAD("server CPU", "%"),
    HEAP("heap per item", "bytes"),
    READY("ready after", "ms"),
    /** CPU time of a new JVM until its first lock, on all threads. */
    START_CPU("CPU until ready", "ms"),
    LONGEST_WAIT("longest wait", "ms"),
    /** Commands that a fleet sends to all servers and Sentinels, without those inside scripts. */
    COMMAND_RATE("commands/s", ""),
    SENTINEL_COMMAND_RATE("commands/s to Sentinels", ""),
    PER_HOLD("commands/hold", ""),
    /** Network traffic of all servers and Sentinels, in and out, including replication and the cluster bus. */
    TRAFFIC("traffic", "kB/s"),
    BUS_TRAFFIC("cluster bus", "kB/s"),
    CONNECTIONS("connections/client", ""),
    /** Calls that failed and were retried. */
    ERRORS("failed calls", "");

    private final String title;
    private final String unit;

    Metric(String title, String unit) {
        this.title = title;
        this.unit = unit;
    }

    public String title() {
        return title;
    }

    public String unit() {
        return unit;
    }

    /** Title and unit, or the title alone if it contains the unit. */
    public String label() {
        return unit.isEmpty() || unit.equals(title) ? title : title + ", " + unit;
    }
}
