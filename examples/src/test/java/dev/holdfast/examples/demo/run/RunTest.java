package dev.holdfast.examples.demo.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.common.ClusterServers;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.SentinelServers;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.orders.Order;
import dev.holdfast.examples.demo.orders.Orders;
import dev.holdfast.rig.LocalRedis;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The whole demo, short: real worker processes, a real Redis, a real kill, a real stop. */
@Timeout(90)
@Tag("long")
final class RunTest {

    private static final long LEASE_MILLIS = 2_000;

    /** So little that the first few orders buy all of it, however slow the machine is. */
    private static final long STOCK = 2;

    private final List<LiveState> states = new ArrayList<>();

    private static Orders orders(int count, int accounts) {
        Random random = new Random(7);
        List<Order> orders = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int id = i % 10 == 9 ? i - 1 : i;
            orders.add(new Order(
                    "O-" + id,
                    "A-" + random.nextInt(accounts),
                    "item-" + random.nextInt(20),
                    1 + random.nextInt(3),
                    100));
        }
        return new Orders("the test", orders, List.of());
    }

    private LiveState run(boolean kill, boolean pause) throws Exception {
        return run(new Settings(Servers::start, 2, 3, 3, LEASE_MILLIS, STOCK, kill, pause, false, orders(2_000, 6)));
    }

    private LiveState run(Settings settings) throws Exception {
        try (Run run = Run.prepare(settings)) {
            return run.execute(states::add);
        }
    }

    private static void assertPassed(LiveState result) {
        assertThat(result.verdict())
                .filteredOn(finding -> !finding.passed() || finding.skipped())
                .isEmpty();
        assertThat(result.passed()).isTrue();
        assertThat(result.verdict())
                .extracting(Finding::name)
                .contains("ledger exact", "counters match ledger", "fencing tokens increase", "semaphore limit kept")
                .containsAnyOf("no overlap", "no unexplained overlap");
        assertThat(result.semaphore().calls()).isPositive();
        assertThat(result.totals().accepted()).isPositive();
        assertThat(result.totals().rejected()).as("scarce stock").isPositive();
        assertThat(result.totals().duplicates()).isPositive();
    }

    @Tag("demo")
    @Test
    void everythingIsExactWhenNothingHappens() throws Exception {
        LiveState result = run(false, false);
        assertPassed(result);
        assertThat(result.totals().refused()).isZero();
        assertThat(states).extracting(LiveState::phase).contains("starting", "running", "checking", "passed");
        assertThat(states).flatExtracting(LiveState::points).isNotEmpty();
        assertThat(states.stream()
                        .flatMap(state -> state.workers().stream())
                        .flatMap(worker -> worker.threads().stream())
                        .map(LiveState.Thread::phase))
                .contains("holding", "waiting");
    }

    @Test
    void everythingIsExactWhenAWorkerIsKilledWhileItHolds() throws Exception {
        LiveState result = run(true, false);
        assertPassed(result);
        assertThat(result.workers()).extracting(LiveState.Worker::state).containsOnlyOnce("killed");
        assertThat(result.verdict())
                .filteredOn(finding -> finding.name().equals("lock holder killed"))
                .hasSize(1);
        Finding totals = result.verdict().stream()
                .filter(finding -> finding.name().equals("counters match ledger"))
                .findFirst()
                .orElseThrow();
        assertThat(totals.text())
                .as("the table agrees with the ledger")
                .contains(Text.count(result.totals().accepted(), "order") + " accepted and "
                        + Text.number(result.totals().rejected()) + " rejected");
        assertThat(totals.details())
                .as("orders in doubt by name")
                .anyMatch(detail -> detail.contains("died while processing order O-"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("topology")
    @Timeout(180)
    void primaryIsKilledAndAnotherServerTakesOver(boolean cluster) throws Exception {
        Supplier<Servers> servers = () ->
                cluster ? new ClusterServers(LocalRedis::startProcess) : new SentinelServers(LocalRedis::startProcess);
        LiveState result = run(new Settings(servers, 2, 3, 8, 2_000, 200, false, false, true, orders(2_000, 40)));
        assertThat(result.verdict()).filteredOn(finding -> !finding.passed()).isEmpty();
        Finding killed = result.verdict().stream()
                .filter(finding -> finding.name().equals("primary killed"))
                .findFirst()
                .orElseThrow();
        assertThat(killed.text()).contains("took over");
        System.out.println(
                "demo, " + (cluster ? "cluster" : "Sentinel") + ": " + killed.text() + "; " + killed.details());
    }

    @Tag("demo")
    @Test
    void aPauseWithoutAContendedLockIsSkipped() throws Exception {
        List<Order> unrelated = IntStream.range(0, 200_000)
                .mapToObj(i -> new Order("O-" + i, "A-" + i, "item", 1, 100))
                .toList();
        Orders orders = new Orders("the test", unrelated, List.of());
        LiveState result = run(new Settings(Servers::start, 2, 1, 3, LEASE_MILLIS, STOCK, false, true, false, orders));
        assertThat(result.passed()).as("%s", result.verdict()).isTrue();
        assertThat(result.verdict())
                .filteredOn(Finding::skipped)
                .extracting(Finding::text)
                .containsExactly("skipped, the fault could not be injected: worker 2 never held a contended lock");
    }

    @Test
    void lateWriteOfAWorkerThatWasStoppedPastItsLeaseIsRefused() throws Exception {
        LiveState result = run(false, true);
        assertPassed(result);
        assertThat(result.totals().refused()).isPositive();
        assertThat(result.totals().losses()).isPositive();
        assertThat(result.verdict())
                .filteredOn(finding -> finding.name().equals("no unexplained overlap"))
                .flatExtracting(Finding::details)
                .anyMatch(detail -> detail.contains("was paused past its lease on A-"));
        assertThat(result.verdict())
                .filteredOn(finding -> finding.name().equals("stale write rejected"))
                .hasSize(1);
    }
}
