package dev.holdfast.examples.check.judge;

import static dev.holdfast.examples.check.judge.Told.finding;
import static dev.holdfast.examples.check.judge.Told.verdict;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.judge.Finding.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each check with histories that are right and wrong. */
final class JudgeTest {

    /** Client 1 holds the lock from 100 to 400, and releases it. */
    private static final String FIRST = """
            100 1.1 asks holdfast/a 0
            101 1.1 gets holdfast/a 10
            102 1.1 holds holdfast/a 10
            400 1.1 holds holdfast/a 10
            401 1.1 leaves holdfast/a 10
            403 1.1 left holdfast/a 10 RELEASED
            """;

    /** Client 2 holds it after that, and client 3 while client 1 does. */
    private static final String SECOND = held("2.1", 402, 500, 20);

    private static final String BESIDE = held("3.1", 300, 350, 20);

    private static String held(String who, int from, int to, int token) {
        return """
                50 %1$s asks holdfast/a 0
                %2$d %1$s gets holdfast/a %4$d
                %2$d %1$s holds holdfast/a %4$d
                %3$d %1$s holds holdfast/a %4$d
                %3$d %1$s leaves holdfast/a %4$d
                %3$d %1$s left holdfast/a %4$d RELEASED
                """.formatted(who, from, to, token);
    }

    private static String broken(String fault, int from, int to) {
        return "%2$d run breaks %1$s 0 it\n%3$d run mends %1$s 0 it\n".formatted(fault, from, to);
    }

    @Test
    void oneHolder() {
        assertThat(verdict(Check.ONE_HOLDER, FIRST + SECOND)).isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.ONE_HOLDER, FIRST)).isEqualTo(Verdict.UNKNOWN);
        Finding wrong = finding(Check.ONE_HOLDER, SetUp.SINGLE, FIRST + BESIDE);
        assertThat(wrong.verdict()).isEqualTo(Verdict.BROKEN);
        assertThat(wrong.at()).isEqualTo(300_000);
        assertThat(wrong.details()).singleElement().asString().contains("client 1.1", "client 3.1", "0.050 s");
    }

    /** Client 1 is in its critical section from 100 until then, but its lease has said no from the start. */
    private static String unaware(int until) {
        return """
                90 1.1 asks holdfast/a 0
                100 1.1 gets holdfast/a 10
                101 1.1 misses holdfast/a 10
                %1$d 1.1 leaves holdfast/a 10
                %1$d 1.1 left holdfast/a 10 EXPIRED
                """.formatted(until);
    }

    private static String paused(int from, int to) {
        return broken("pause", from, to).replace(" 0 it", " 1 it");
    }

    @Test
    void aHoldLastsUntilItsReleaseWhateverItsLeaseSays() {
        assertThat(verdict(Check.ONE_HOLDER, unaware(520) + BESIDE + paused(110, 510)))
                .as("a short pause")
                .isEqualTo(Verdict.BROKEN);
        assertThat(verdict(Check.ONE_HOLDER, unaware(3000) + BESIDE + paused(110, 2990)))
                .as("too early in a long pause")
                .isEqualTo(Verdict.BROKEN);
        String late = held("2.1", 2100, 2200, 20) + paused(110, 2990);
        assertThat(verdict(Check.ONE_HOLDER, unaware(3000) + late)).isEqualTo(Verdict.EXCEPTION);
        assertThat(verdict(Check.ONE_HOLDER, held("1.1", 100, 3000, 10) + late))
                .as("its lease still said yes")
                .isEqualTo(Verdict.BROKEN);
        assertThat(verdict(Check.ONE_HOLDER, unaware(3000) + late + held("3.1", 2150, 2160, 30)))
                .as("two others during the pause")
                .isEqualTo(Verdict.BROKEN);
    }

    private static Comparison mild(String lines) {
        return Comparison.of(Told.history(SetUp.SINGLE, lines));
    }

    @Test
    void theMildPhaseExcusesNoOverlapAndNoLoss() {
        assertThat(mild(FIRST + SECOND).verdict()).isEqualTo(Verdict.HELD);
        assertThat(mild(FIRST).verdict()).isEqualTo(Verdict.UNKNOWN);
        Comparison overlap = mild(unaware(5200) + held("2.1", 4000, 4010, 20) + paused(110, 5110));
        assertThat(overlap.holdfast().overlaps()).isOne();
        assertThat(overlap.holdfast().lost()).isOne();
        assertThat(mild(FIRST + BESIDE).verdict()).isEqualTo(Verdict.BROKEN);
        assertThat(mild(unaware(200) + SECOND).verdict()).isEqualTo(Verdict.BROKEN);
        History fine = Told.history(SetUp.SINGLE, FIRST + SECOND);
        assertThat(Judge.judge(fine).with(overlap).verdict()).isEqualTo(Verdict.BROKEN);
        assertThat(mild(FIRST + BESIDE + (FIRST + BESIDE).replace("holdfast/", "plain/"))
                        .verdict())
                .as("the plain lock failed too")
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void anEmptyRestartExcusesOnlyThePlainLock() {
        String restart = broken("restart", 101, 5000);
        String plain = (FIRST + BESIDE).replace("holdfast/", "plain/");
        assertThat(mild(FIRST + SECOND + plain + restart).verdict()).isEqualTo(Verdict.HELD);
        assertThat(mild(FIRST + BESIDE + plain + restart).verdict()).isEqualTo(Verdict.BROKEN);
    }

    @Test
    void aWaiterMayWaitForAPausedHolderButNotStarveOnASlowLink() {
        String waits =
                FIRST + "10 2.1 asks holdfast/a 0\n20 2.1 fails holdfast/a 0 down\n" + held("2.1", 5500, 5510, 20);
        assertThat(mild(waits).holdfast().longestWait()).isEqualTo(5_490_000);
        assertThat(mild(waits).verdict()).as("a stalled machine").isEqualTo(Verdict.HELD);
        String others = IntStream.range(0, 300)
                .mapToObj(i -> held("1.2", 1000 + 10 * i, 1005 + 10 * i, 100 + i)
                        .replace("50 1.2 asks", (999 + 10 * i) + " 1.2 asks")
                        .replace("holdfast/", "plain/"))
                .collect(Collectors.joining());
        waits += others;
        assertThat(mild(waits + paused(300, 5300)).verdict()).isEqualTo(Verdict.HELD);
        assertThat(mild(waits + broken("slow", 300, 5300)).verdict()).isEqualTo(Verdict.BROKEN);
        assertThat(mild(FIRST + SECOND + others + "600 3.1 asks holdfast/a 0\n9000 run ends - 0")
                        .verdict())
                .as("never served")
                .isEqualTo(Verdict.BROKEN);
    }

    @Test
    void twoHoldersAfterAFailoverAreAnExceptionForOneLease() {
        String failover = broken("crash", 250, 280);
        assertThat(finding(Check.ONE_HOLDER, SetUp.SENTINEL, FIRST + BESIDE + failover)
                        .verdict())
                .isEqualTo(Verdict.EXCEPTION);
        assertThat(verdict(Check.ONE_HOLDER, FIRST + BESIDE + failover))
                .as("a single server that keeps its data has no such exception")
                .isEqualTo(Verdict.BROKEN);
        assertThat(finding(Check.ONE_HOLDER, SetUp.QUORUM, FIRST + BESIDE + failover)
                        .verdict())
                .isEqualTo(Verdict.BROKEN);
        String longer = held("1.1", 100, 3000, 10) + held("2.1", 300, 2900, 20);
        assertThat(finding(Check.ONE_HOLDER, SetUp.SENTINEL, longer + failover).verdict())
                .as("longer than a lease")
                .isEqualTo(Verdict.BROKEN);
        String later = held("1.1", 6000, 6100, 10) + held("2.1", 6050, 6080, 20);
        assertThat(finding(Check.ONE_HOLDER, SetUp.SENTINEL, later + failover).verdict())
                .as("long after the failover")
                .isEqualTo(Verdict.BROKEN);
    }

    @Test
    void tokens() {
        assertThat(verdict(Check.TOKENS, FIRST + SECOND)).isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.TOKENS, FIRST + held("2.1", 402, 500, 10))).isEqualTo(Verdict.BROKEN);
        assertThat(finding(Check.TOKENS, SetUp.SENTINEL, FIRST + held("2.1", 402, 500, 9) + broken("crash", 390, 400))
                        .verdict())
                .as("a failover does not excuse it")
                .isEqualTo(Verdict.BROKEN);
        String back = "50 run breaks clock -60000 it\n51 run mends clock -60000 it\n";
        assertThat(finding(
                                Check.TOKENS,
                                SetUp.SENTINEL,
                                FIRST + held("2.1", 402, 500, 9) + broken("crash", 390, 400) + back)
                        .verdict())
                .as("with a clock that is behind")
                .isEqualTo(Verdict.EXCEPTION);
        assertThat(verdict(Check.TOKENS, FIRST + held("2.1", 402, 500, 9) + back))
                .as("a clock that is behind does not excuse it either")
                .isEqualTo(Verdict.BROKEN);
    }

    @Test
    void writes() {
        String newer = "5 resource takes holdfast/a 7 1.1\n";
        assertThat(verdict(Check.WRITES, newer + "6 resource refuses holdfast/a 6 2.1"))
                .isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.WRITES, newer + "6 resource takes holdfast/a 6 2.1"))
                .isEqualTo(Verdict.BROKEN);
        assertThat(verdict(Check.WRITES, newer + "6 resource takes holdfast/b 6 2.1"))
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void losses() {
        String lost = FIRST.replace("RELEASED", "EXPIRED");
        assertThat(verdict(Check.LOSSES, FIRST + SECOND)).as("nothing was lost").isEqualTo(Verdict.UNKNOWN);
        assertThat(verdict(Check.LOSSES, lost + BESIDE)).isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.LOSSES, FIRST + BESIDE + "390 1.1 told holdfast/a 10 REFUSED"))
                .isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.LOSSES, FIRST + BESIDE)).isEqualTo(Verdict.BROKEN);
    }

    @Test
    void waits() {
        String open = "500 2.1 asks holdfast/a 0\n";
        assertThat(verdict(Check.WAITS, FIRST)).isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.WAITS, FIRST + open + "9000 run ends - 0")).isEqualTo(Verdict.BROKEN);
        assertThat(verdict(Check.WAITS, FIRST + open + broken("freeze", 5000, 6000) + "9000 run ends - 0"))
                .as("too soon after a fault")
                .isEqualTo(Verdict.UNKNOWN);
        assertThat(verdict(
                        Check.WAITS,
                        FIRST + open + "600 run breaks kill 2 it\n700 run mends kill 2 it\n9000 run ends - 0"))
                .as("it was killed")
                .isEqualTo(Verdict.HELD);
    }

    @Test
    void counts() {
        String one = "1 1.1 adds holdfast/hits 0\n2 1.1 added holdfast/hits 1\n";
        String two = "3 2.1 adds holdfast/hits 0\n4 2.1 added holdfast/hits 2\n";
        String unsure = "3 2.1 adds holdfast/hits 0\n4 2.1 unsure holdfast/hits 0 silence\n";
        assertThat(verdict(Check.COUNTS, one + two + total(2))).isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.COUNTS, one + two)).as("never read").isEqualTo(Verdict.UNKNOWN);
        assertThat(verdict(Check.COUNTS, one + unsure + total(1))).isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.COUNTS, one + unsure + total(2))).isEqualTo(Verdict.HELD);
        assertThat(verdict(Check.COUNTS, one + unsure + total(3)))
                .as("counted twice")
                .isEqualTo(Verdict.BROKEN);
        assertThat(verdict(Check.COUNTS, one + two + total(1)))
                .as("one is missing")
                .isEqualTo(Verdict.BROKEN);
        assertThat(verdict(Check.COUNTS, one + two.replace(" 2\n", " 1\n") + total(2)))
                .as("both got the same value")
                .isEqualTo(Verdict.BROKEN);
        assertThat(finding(Check.COUNTS, SetUp.CLUSTER, one + two + broken("crash", 10, 20) + total(1))
                        .verdict())
                .as("lost in a failover")
                .isEqualTo(Verdict.EXCEPTION);
    }

    private static String total(int value) {
        return "30 run total holdfast/hits " + value + '\n';
    }

    @Test
    void gapsHaveTheirCause() {
        String later = held("2.1", 2500, 2600, 20);
        List<Gap> gaps = Judge.judge(Told.history(SetUp.SINGLE, FIRST + later + broken("kill", 410, 420)))
                .gaps();
        assertThat(gaps.get(0).length()).isEqualTo(2_100_000);
        assertThat(gaps.get(0).cause()).isPresent();
    }

    @Test
    void aKilledHolderKeepsTheLockUntilItsLeaseExpires() {
        String killed = """
                100 1.1 asks holdfast/a 0
                101 1.1 gets holdfast/a 10
                400 1.1 holds holdfast/a 10
                410 run breaks kill 1
                420 run mends kill 1
                """;
        Judge.Judgement prompt = Judge.judge(Told.history(SetUp.SINGLE, killed + held("2.1", 2300, 2600, 20)));
        assertThat(prompt.gaps()).isEmpty();
        assertThat(prompt.lanes().getFirst().blocked()[150]).isGreaterThan(0.99);

        Judge.Judgement late = Judge.judge(Told.history(SetUp.SINGLE, killed + held("2.1", 3400, 3600, 20)));
        assertThat(late.gaps().getFirst().length()).as("after the lease").isEqualTo(1_000_000);
        assertThat(late.lanes().getFirst().blocked()[250]).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aCheckThatDoesNotNoticeWhatIsBrokenOnPurposeTellsNothing(Check check) {
        History history = Told.history(SetUp.SINGLE, FIRST + FIRST.replace("holdfast/", check.twin() + "/"));
        assertThat(Judge.judge(history).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aHistoryIsReadUpToItsLastWholeLine(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("client-1.tsv"), "5\t1.1\tasks\tholdfast/a\t0\t\n6\t1.1\tge");
        assertThat(History.read(folder).events()).hasSize(1);
        Files.writeString(folder.resolve("client-2.tsv"), "5\t1.1\tasks\tholdfast/a\t0\t\nfive\n");
        assertThatThrownBy(() -> History.read(folder)).hasMessageContaining("client-2.tsv line 2");
    }
}
