package dev.holdfast.examples.demo.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.demo.ledger.Ledger.Entry;
import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.orders.Order;
import dev.holdfast.examples.demo.worker.FromWorker.Doubt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TotalsCheckTest {

    private static final Map<String, Long> EXACT =
            Map.of("stock:pen", 8L, "accepted", 1L, "rejected", 1L, "revenue", 300L);

    private static Finding check(Map<String, Long> observed, Doubt... doubts) {
        TotalsCheck check = new TotalsCheck(List.of("pen"), 10);
        List.of(doubts).forEach(check::doubt);
        check.entry(new Entry(new Order("O-1", "A", "pen", 2, 150), true, 1, 1, 1));
        check.entry(new Entry(new Order("O-2", "A", "pen", 9, 150), false, 2, 1, 1));
        return check.finding(observed);
    }

    private static Map<String, Long> with(String counter, long value) {
        Map<String, Long> changed = new HashMap<>(EXACT);
        changed.put(counter, value);
        return changed;
    }

    @Test
    void exactCountersPass() {
        assertThat(check(EXACT))
                .isEqualTo(new Finding("counters match ledger", true, "4 counters, 1 order accepted and 1 rejected"));
    }

    @Test
    void everyCounterThatIsOffByOneFails() {
        for (String counter : EXACT.keySet()) {
            assertThat(check(with(counter, EXACT.get(counter) + 1)).passed())
                    .as(counter)
                    .isFalse();
            assertThat(check(with(counter, EXACT.get(counter) - 1)).passed())
                    .as(counter)
                    .isFalse();
        }
    }

    @Test
    void differenceInDoubtIsNamedAndPasses() {
        Finding finding = check(with("stock:pen", 5), new Doubt("O-3", "stock:pen", -3));
        assertThat(finding.passed()).isTrue();
        assertThat(finding.text()).endsWith("apart from 1 update with unknown outcome");
        assertThat(finding.details())
                .containsExactly(
                        "stock:pen is 5, the ledger says 8; a worker crashed or got no reply while updating it,"
                                + " which explains the difference: -3 by order O-3");
        assertThat(check(EXACT, new Doubt("O-3", "stock:pen", -3)).details())
                .containsExactly(
                        "stock:pen matches the ledger, although a worker crashed or got no reply while updating it");
    }

    @Test
    void doubtExplainsNothingButItself() {
        Doubt doubt = new Doubt("O-3", "stock:pen", -3);
        assertThat(check(with("stock:pen", 6), doubt).passed()).isFalse();
        assertThat(check(with("stock:pen", 11), doubt).passed()).isFalse();
        assertThat(check(with("revenue", 297), doubt).passed()).isFalse();
    }

    @Test
    void severalDoubtsExplainTheirSums() {
        Doubt[] doubts = {new Doubt("O-3", "stock:pen", -3), new Doubt("O-4", "stock:pen", -3)};
        assertThat(check(with("stock:pen", 2), doubts).passed()).isTrue();
        assertThat(check(with("stock:pen", 5), doubts).passed()).isTrue();
        assertThat(check(with("stock:pen", 4), doubts).passed()).isFalse();
    }

    @Test
    void veryManyDoubtsAreBoundedByTheirSum() {
        Doubt[] doubts = IntStream.rangeClosed(1, 40)
                .mapToObj(i -> new Doubt("O-" + i, "revenue", -i))
                .toArray(Doubt[]::new);
        assertThat(check(with("revenue", 300 - 820), doubts).passed()).isTrue();
        assertThat(check(with("revenue", 300 - 821), doubts).passed()).isFalse();
        assertThat(check(with("revenue", 301), doubts).passed()).isFalse();
    }

    @Test
    void whatAPrimaryMayHaveTakenWithItExplainsThatAndNoMore() {
        Entry entry = new Entry(new Order("O-1", "A", "pen", 2, 150), true, 1, 1, 1);
        for (long pens : new long[] {8, 10}) {
            assertThat(forgetting(entry, with("stock:pen", pens)).passed()).isTrue();
        }
        assertThat(forgetting(entry, with("accepted", 0)).details())
                .containsExactly(
                        "accepted is 0, the ledger says 1; explained by updates that the killed primary had not "
                                + "replicated");
        assertThat(forgetting(entry, with("stock:pen", 11)).passed()).isFalse();
        assertThat(forgetting(entry, with("stock:pen", 7)).passed()).isFalse();
        assertThat(forgetting(entry, with("rejected", 0)).passed()).isFalse();
        assertThat(forgetting(entry, with("accepted", 2)).passed()).isFalse();
    }

    private static Finding forgetting(Entry forgotten, Map<String, Long> observed) {
        TotalsCheck check = new TotalsCheck(List.of("pen"), 10);
        check.entry(new Entry(new Order("O-1", "A", "pen", 2, 150), true, 1, 1, 1));
        check.entry(new Entry(new Order("O-2", "A", "pen", 9, 150), false, 2, 1, 1));
        check.mayBeForgotten(forgotten);
        return check.finding(observed);
    }

    /** The token of the entry tells how far the order came. */
    @Test
    void whatADeadWorkerMayHaveLeftUndoneExplainsThatAndNoMore() {
        assertThat(diedOver(1, with("accepted", 0)).passed())
                .as("booked, not counted")
                .isTrue();
        assertThat(diedOver(1, with("stock:pen", 6)).passed()).isFalse();
        assertThat(diedOver(0, with("stock:pen", 6)).passed())
                .as("taken, then done by another")
                .isTrue();
        assertThat(diedOver(0, with("accepted", 0)).passed()).isFalse();
        assertThat(diedOver(2, with("stock:pen", 6)).passed())
                .as("known before")
                .isFalse();
        assertThat(diedOver(2, EXACT).details())
                .containsExactly(
                        "worker 3 died while processing order O-1 of account A, which was booked by worker 1 earlier");
    }

    private static Finding diedOver(long token, Map<String, Long> observed) {
        Entry entry = new Entry(new Order("O-1", "A", "pen", 2, 150), true, 1, 1, 1);
        TotalsCheck check = new TotalsCheck(List.of("pen"), 10);
        check.entry(entry);
        check.entry(new Entry(new Order("O-2", "A", "pen", 9, 150), false, 2, 1, 1));
        check.interrupted(new Hold("O-1", "A", token, 3, 1, 0, 0, 0, false), entry);
        return check.finding(observed);
    }

    @Test
    void onlyADecrementThatAFailoverMayHaveLostExcusesOversoldStock() {
        assertThat(soldTwice(true).passed()).isTrue();
        assertThat(soldTwice(true).details()).anyMatch(detail -> detail.startsWith("stock:pen was oversold"));
        assertThat(soldTwice(false).passed()).isFalse();
    }

    private static Finding soldTwice(boolean failover) {
        Entry first = new Entry(new Order("O-1", "A", "pen", 2, 150), true, 1, 1, 1);
        TotalsCheck check = new TotalsCheck(List.of("pen"), 2);
        check.entry(first);
        check.entry(new Entry(new Order("O-2", "A", "pen", 2, 150), true, 2, 1, 1));
        if (failover) check.mayBeForgotten(first);
        return check.finding(Map.of("stock:pen", 0L, "accepted", 2L, "rejected", 0L, "revenue", 600L));
    }

    @Test
    void oversoldStockFailsEvenWhenTheCounterAgrees() {
        TotalsCheck check = new TotalsCheck(List.of("pen"), 1);
        check.entry(new Entry(new Order("O-1", "A", "pen", 2, 150), true, 1, 1, 1));
        Finding finding = check.finding(Map.of("stock:pen", -1L, "accepted", 1L, "rejected", 0L, "revenue", 300L));
        assertThat(finding.details()).containsExactly("stock:pen was oversold: the ledger says -1");
    }
}
