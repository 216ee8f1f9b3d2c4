package dev.holdfast.examples.demo.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.demo.ledger.Ledger;
import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.ledger.Ledger.Lapse;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HoldCheckTest {

    @TempDir
    Path directory;

    private Ledger ledger;

    @BeforeEach
    void open() throws SQLException {
        ledger = Ledger.create(directory, List.of("A", "B"));
    }

    @AfterEach
    void close() throws SQLException {
        ledger.close();
    }

    private HoldCheck check(Hold... holds) throws Exception {
        return check(Lapse.NONE, holds);
    }

    private HoldCheck check(Lapse lapse, Hold... holds) throws Exception {
        List.of(holds).forEach(ledger::audit);
        ledger.finishAudit();
        return new HoldCheck(ledger, lapse, Lapse.NONE);
    }

    private static Hold hold(String account, long token, long entered, long exited) {
        return new Hold("O-1", account, token, 1, 1, entered, exited, exited, false);
    }

    /** A hold of worker 2 whose lease expired before its release. */
    private static Hold lost(long token, long entered, long expired, long exited, boolean paused) {
        return new Hold("O-1", "A", token, 2, 1, entered, exited, expired, paused);
    }

    private void write(String order, String account, long token) throws SQLException {
        ledger.sql()
                .update(
                        "INSERT INTO entries(order_id, account, item, quantity, cents, accepted, token, worker, thread)"
                                + " VALUES(?, ?, 'pen', 1, 1, TRUE, ?, 1, 1)",
                        order,
                        account,
                        token);
    }

    @Test
    void holdsOneAfterTheOtherPass() throws Exception {
        HoldCheck check = check(hold("A", 1, 0, 10_000), hold("A", 2, 12_000, 20_000), hold("B", 1, 5_000, 15_000));
        assertThat(check.tokens()).isEqualTo(new Finding("fencing tokens increase", true, "3 acquisitions of 2 locks"));
        assertThat(check.overlaps())
                .isEqualTo(new Finding("no overlap", true, "3 acquisitions of 2 locks, smallest gap 2 us"));
    }

    @Test
    void overlapOfTwoHoldsFails() throws Exception {
        Finding finding =
                check(hold("A", 1, 0, 10_000), hold("A", 2, 9_000, 20_000)).overlaps();
        assertThat(finding.passed()).isFalse();
        assertThat(finding.details()).containsExactly("worker 1 thread 1 entered A 1 us before worker 1 thread 1 left");
    }

    @Test
    void overlapWithALongHoldBeforeTheLastFails() throws Exception {
        Finding finding = check(
                        hold("A", 1, 0, 50_000),
                        hold("A", 2, 60_000, 90_000),
                        hold("A", 3, 70_000, 75_000),
                        hold("A", 4, 80_000, 95_000))
                .overlaps();
        assertThat(finding.details()).hasSize(2);
    }

    @Test
    void overlapWithAHoldOfThePrimarysLastSecondIsCounted() throws Exception {
        Finding finding = check(
                        new Lapse(5_000, 15_000),
                        hold("A", 1, 0, 10_000),
                        hold("A", 2, 9_000, 14_000),
                        hold("A", 3, 20_000, 30_000))
                .overlaps();
        assertThat(finding.passed()).isTrue();
        assertThat(finding.text()).contains("1 explained by the failover");
    }

    @Test
    void overlapLongAfterThePrimarysLastSecondFails() throws Exception {
        Lapse lapse = new Lapse(5_000, 15_000);
        assertThat(check(lapse, hold("A", 3, 20_000, 30_000), hold("A", 4, 25_000, 26_000))
                        .overlaps()
                        .passed())
                .isFalse();
    }

    @Test
    void overlapAfterTheLeaseExpiredWithoutAnInjectedPauseFails() throws Exception {
        Finding finding = check(lost(1, 0, 10_000, 50_000, false), hold("A", 2, 20_000, 30_000))
                .overlaps();
        assertThat(finding.passed()).isFalse();
        assertThat(finding.details())
                .containsExactly("worker 1 thread 1 entered A 30 us before worker 2 thread 1 left"
                        + ": a lease expired without an injected pause; is the machine overloaded?");
    }

    @Test
    void overlapsWithAHolderPausedPastItsLeaseAreNamed() throws Exception {
        Finding finding = check(
                        lost(1, 0, 10_000, 50_000, true), hold("A", 2, 20_000, 30_000), hold("A", 3, 35_000, 60_000))
                .overlaps();
        assertThat(finding.passed()).isTrue();
        assertThat(finding.text()).endsWith("2 overlaps explained by an injected pause");
        assertThat(finding.details()).containsExactly("worker 2 thread 1 was paused past its lease on A: 2 overlaps");
    }

    @Test
    void aPauseExplainsNoOverlapBeforeTheLeaseExpired() throws Exception {
        assertThat(check(lost(1, 0, 10_000, 50_000, true), hold("A", 2, 9_000, 30_000))
                        .overlaps()
                        .passed())
                .isFalse();
    }

    @Test
    void aPauseExplainsNoOverlapOfTwoOthers() throws Exception {
        assertThat(check(lost(1, 0, 10_000, 50_000, true), hold("A", 2, 20_000, 30_000), hold("A", 3, 25_000, 35_000))
                        .overlaps()
                        .passed())
                .isFalse();
    }

    @Test
    void aSemaphoreAdmitsItsPermitsAndOneMoreForEachPausedHolder() {
        Hold one = hold("A", 0, 20_000, 40_000);
        Hold two = hold("A", 0, 25_000, 40_000);
        assertThat(OverlapCheck.ofSemaphore(2, List.of(two, one, hold("A", 0, 40_000, 41_000)), Lapse.NONE, Lapse.NONE))
                .isEqualTo(new Finding(
                        "semaphore limit kept", true, "3 gateway calls with 2 permits, at most 2 at a time"));
        assertThat(withinTwoPermits(one, two, hold("A", 0, 30_000, 31_000))).isFalse();
        assertThat(withinTwoPermits(one, two, lost(0, 0, 10_000, 50_000, false)))
                .isFalse();
        assertThat(withinTwoPermits(one, two, lost(0, 0, 10_000, 50_000, true))).isTrue();
        assertThat(withinTwoPermits(one, two, lost(0, 0, 10_000, 50_000, true), hold("A", 0, 30_000, 31_000)))
                .isFalse();
    }

    @Test
    void aSemaphoreSaysWhyItHadMoreCallersThanPermits() {
        List<Hold> calls = List.of(lost(0, 0, 10_000, 50_000, true), hold("A", 0, 20_000, 40_000));
        assertThat(OverlapCheck.ofSemaphore(1, calls, Lapse.NONE, Lapse.NONE).text())
                .contains("1 permit, at most 2 at a time, including callers that had lost their permit;");
    }

    @Test
    void anOutageExplainsAnOverlapOnlyAfterItHasCostTheLease() {
        Lapse outage = new Lapse(5_000, 15_000);
        assertThat(passesBeside(outage, lost(1, 6_000, 10_000, 50_000, false), hold("A", 2, 20_000, 30_000)))
                .isTrue();
        assertThat(passesBeside(outage, lost(1, 6_000, 25_000, 50_000, false), hold("A", 2, 20_000, 30_000)))
                .isFalse();
        assertThat(passesBeside(outage, lost(1, 16_000, 18_000, 50_000, false), hold("A", 2, 20_000, 30_000)))
                .isFalse();
    }

    private static boolean passesBeside(Lapse outage, Hold... holds) {
        return OverlapCheck.ofSemaphore(1, List.of(holds), Lapse.NONE, outage).passed();
    }

    private static boolean withinTwoPermits(Hold... holds) {
        return OverlapCheck.ofSemaphore(2, List.of(holds), Lapse.NONE, Lapse.NONE)
                .passed();
    }

    @Test
    void equalTokenFails() throws Exception {
        assertThat(check(hold("A", 7, 0, 1), hold("A", 7, 2, 3)).tokens().passed())
                .isFalse();
    }

    @Test
    void smallerTokenFails() throws Exception {
        Finding finding = check(hold("A", 7, 0, 1), hold("A", 6, 2, 3)).tokens();
        assertThat(finding.passed()).isFalse();
        assertThat(finding.details())
                .containsExactly("worker 1 thread 1 entered A with token 6 after worker 1 thread 1 with 7");
    }

    @Test
    void leaseThatWasOverBeforeItsHolderLookedHasNoOrder() throws Exception {
        HoldCheck check =
                check(hold("A", 8, 0, 50_000), lost(7, 10_000, 10_000, 12_000, true), hold("A", 9, 60_000, 70_000));
        assertThat(check.tokens())
                .isEqualTo(
                        new Finding("fencing tokens increase", true, "3 acquisitions of 1 lock, 1 expired before use"));
        assertThat(check.overlaps().passed()).isTrue();
    }

    @Test
    void tokensMustGrowInTheLedgerToo() throws Exception {
        HoldCheck check = check(hold("A", 1, 0, 1), hold("A", 2, 2, 3));
        write("O-1", "A", 2);
        write("O-2", "B", 1);
        assertThat(check.tokens().passed()).isTrue();
        write("O-3", "A", 1);
        assertThat(check.tokens().details()).containsExactly("order O-3 was written to A with token 1 after 2");
    }

    @Test
    void onlyTheFirstFaultsAreShown() throws Exception {
        Hold[] holds = IntStream.range(0, 10)
                .mapToObj(i -> hold("A", 100 - i, i * 10, i * 10 + 1))
                .toArray(Hold[]::new);
        assertThat(check(holds).tokens().details()).hasSize(6).endsWith("and 4 more");
    }
}
