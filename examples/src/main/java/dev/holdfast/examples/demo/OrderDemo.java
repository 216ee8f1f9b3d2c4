package dev.holdfast.examples.demo;

import dev.holdfast.examples.common.ClusterServers;
import dev.holdfast.examples.common.DemoCommand;
import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.common.Page;
import dev.holdfast.examples.common.SentinelServers;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.orders.OrderFile;
import dev.holdfast.examples.demo.orders.Orders;
import dev.holdfast.examples.demo.run.LiveState;
import dev.holdfast.examples.demo.run.Run;
import dev.holdfast.examples.demo.run.Settings;
import dev.holdfast.rig.LocalRedis;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Supplier;
import me.tongfei.progressbar.ProgressBar;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The order demo, which {@code ./demo} runs without another command. */
@Command(
        name = "./demo",
        header = {"Many JVMs process one stream of orders through Redis, and everything is checked afterwards.", ""},
        description = {
            "Each order is booked to its account in a ledger outside Redis, under the account's lock; every write carries "
                    + "the lock's fencing token, and the ledger refuses an older one. Stock and totals are counters. "
                    + "A page shows who holds and who waits for what while it runs, and has buttons to kill, pause and resume "
                    + "each worker.",
            "",
            "Prometheus finds the coordinator and all workers by /targets of the page (http_sd_configs); each serves its "
                    + "meters at /metrics, the workers on ports of their own on 127.0.0.1.",
            "",
            "Leases last 2 s and are renewed. If all orders are processed before the time is up, they start again with "
                    + "fresh ids and new stock.",
            ""
        },
        exitCodeList = {
            "0:every check passed",
            "1:a check failed",
            "2:there was no run: bad option, port taken, Redis unreachable, orders unreadable"
        },
        footer = {
            "",
            "Examples:",
            "  ./demo --kill --pause",
            "  ./demo --sentinel --kill-node",
            "  ./demo --cluster --kill-node --seconds 40",
            "  ./demo --workers 5 --seconds 60 --redis redis://localhost",
            "  ./demo check               (the guarantees, under faults; see ./demo check --help)",
            "  ./demo bench --quick       (what it costs, beside other libraries; see ./demo bench --help)"
        })
final class OrderDemo extends DemoCommand {

    /** Short, so that a run shows how a lock becomes free after its holder crashed. */
    static final long LEASE_MILLIS = 2_000;

    @Option(names = "--redis", paramLabel = "URI", description = "use this server instead of starting one")
    @Nullable
    String redis;

    @Option(
            names = "--sentinel",
            description = "start a primary with 2 replicas and 3 Sentinels, in place of a single server")
    boolean sentinel;

    @Option(
            names = "--cluster",
            description = "start a Redis Cluster of 3 primaries with a replica each, in place of a single server")
    boolean cluster;

    @Option(names = "--workers", paramLabel = "N", description = "worker JVMs, 1 to 32 (default: ${DEFAULT-VALUE})")
    int workers = 3;

    @Option(names = "--threads", paramLabel = "N", description = "threads of each, 1 to 64 (default: ${DEFAULT-VALUE})")
    int threads = 4;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "duration of the run, 1 to 3600 (default: ${DEFAULT-VALUE})")
    int seconds = 20;

    @Option(
            names = "--orders",
            paramLabel = "FILE",
            description = {
                "CSV as spreadsheets save it, plain or gzipped, with the columns order,account,item,quantity,cents; "
                        + "rows that are no orders are reported and skipped",
                "(default: a sample of 50 000 orders)"
            })
    @Nullable
    Path orders;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "of the orders file, such as windows-1252 (default: detected from its first bytes, else UTF-8)")
    @Nullable
    Charset encoding;

    @Option(
            names = "--stock",
            paramLabel = "N",
            description = "pieces of each item on sale, 1 to 1000000000 (default: ${DEFAULT-VALUE})")
    long stock = 200;

    @Option(names = "--kill", description = "kill a worker (SIGKILL) while it holds a lock")
    boolean kill;

    @Option(
            names = "--pause",
            description = "stop a worker (SIGSTOP) past its lease while it holds a lock, then let it go on")
    boolean pause;

    @Option(
            names = "--kill-node",
            description = {
                "with --sentinel or --cluster: kill the primary of the busiest lock (SIGKILL), and show how long nobody got a "
                        + "lock of it",
                "(what a primary acknowledges just before it dies may be missing in its replica; the checks then allow for the "
                        + "second before: a lock granted twice, counters that differ by what was counted in it. The ledger is "
                        + "fenced and has to be exact all the same)"
            })
    boolean killNode;

    @Option(
            names = "--port",
            paramLabel = "N",
            description = "of the live page, 0 for any free one (default: ${DEFAULT-VALUE})")
    int port = 8080;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description =
                    "where the live page listens: 0.0.0.0 in a container; who can open it can also kill and pause the workers "
                            + "(default: ${DEFAULT-VALUE})")
    String host = "127.0.0.1";

    @Option(names = "--no-page", description = "no live page, and no /metrics and /targets beside it")
    boolean noPage;

    @Override
    public Integer call() throws DemoException, InterruptedException {
        check();
        Settings settings = new Settings(
                servers(), workers, threads, seconds, LEASE_MILLIS, stock, kill, pause, killNode, orders());
        if (noPage) return run(settings, null);
        try (Page page = openPage()) {
            return run(settings, page);
        }
    }

    private int run(Settings settings, @Nullable Page page) throws DemoException, InterruptedException {
        Report report = new Report(out());
        report.problems(settings.orders());
        try (Run run = Run.prepare(settings)) {
            if (page != null) run.expose(page);
            report.intro(settings, run.servers(), page == null ? null : page.url());
            LiveState last = watch(run, page);
            report.result(last);
            return last.passed() ? 0 : 1;
        }
    }

    private LiveState watch(Run run, @Nullable Page page) throws DemoException, InterruptedException {
        try (ProgressBar progress = bar("orders", seconds)) {
            return run.execute(state -> {
                if (page != null) page.publish(state);
                LiveState.Totals totals = state.totals();
                progress.setExtraMessage(Text.count(totals.accepted() + totals.rejected(), "order") + ", wait p99 "
                        + Text.millis(totals.waits().p99()) + " ms");
                progress.stepTo(state.phase().equals("starting") ? 0 : Math.min(seconds, (long) state.elapsed()));
            });
        }
    }

    private Page openPage() throws DemoException {
        try {
            return Page.open(host, port, OrderDemo.class, LiveState.SERIES);
        } catch (IOException failure) {
            String reason = String.valueOf(failure.getMessage());
            throw new DemoException(
                    reason.contains("in use")
                            ? "port " + port + " is taken; choose another with --port, or --no-page"
                            : "--host must be an address of this machine, or 0.0.0.0, not " + host + ": " + reason,
                    failure);
        }
    }

    private Orders orders() throws DemoException {
        try {
            return orders == null
                    ? OrderFile.sample()
                    : OrderFile.read(orders, encoding == null ? StandardCharsets.UTF_8 : encoding);
        } catch (IOException unreadable) {
            throw new DemoException("cannot read the orders: " + unreadable.getMessage(), unreadable);
        }
    }

    private void check() {
        range("--workers", workers, 1, 32);
        range("--threads", threads, 1, 64);
        range("--seconds", seconds, 1, 3_600);
        range("--stock", stock, 1, 1_000_000_000);
        range("--port", port, 0, 65_535);
        checkServers();
        int needed = kill && pause ? 3 : kill || pause ? 2 : 1;
        if (workers < needed) {
            throw refusal("--kill and --pause need others to take over: --workers must be at least " + needed);
        }
    }

    private Supplier<Servers> servers() {
        if (redis != null) return () -> Servers.given(redis);
        if (sentinel) return () -> new SentinelServers(LocalRedis::startProcess);
        return cluster ? () -> new ClusterServers(LocalRedis::startProcess) : Servers::start;
    }

    private void checkServers() {
        if (sentinel && cluster) {
            throw refusal("--sentinel and --cluster exclude each other");
        }
        if (redis != null && (sentinel || cluster)) {
            throw refusal("--sentinel and --cluster start servers, and --redis names some that run already");
        }
        if (killNode && !sentinel && !cluster) {
            throw refusal("--kill-node needs --sentinel or --cluster: nobody takes over from "
                    + (redis == null ? "a single server" : "a server that is not the demo's own"));
        }
    }
}
