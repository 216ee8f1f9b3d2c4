package dev.holdfast.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.LocalRedis;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The small programs do what they say. */
@Timeout(120)
@Tag("long")
final class FeatureExamplesTest {

    private interface Program {
        void run(String redis, PrintStream out) throws Exception;
    }

    private LocalRedis redis;

    @BeforeEach
    void startRedis() throws Exception {
        redis = LocalRedis.start();
    }

    @AfterEach
    void stopRedis() {
        redis.close();
    }

    private List<String> lines(Program program) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        program.run(redis.uri(), new PrintStream(out, true, StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void aSemaphoreLimitsCalls() throws Exception {
        List<String> lines = lines(SemaphoreExample::run);
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0)).isEqualTo("20 calls made, at most 3 at a time");
        assertThat(lines.get(1)).isEqualTo("closed for maintenance: 3 permits held, 0 available");
    }

    @Test
    void readersReadTogetherAndAWriterAlone() throws Exception {
        List<String> lines = lines(ReadWriteExample::run);
        assertThat(lines).hasSize(5).element(2).asString().startsWith("prices written under token ");
        assertThat(lines)
                .contains(
                        "two read at a time: true",
                        "somebody can write meanwhile: false",
                        "read back with nobody in between: true",
                        "others read as well: true");
    }

    @Test
    void importersMeet() throws Exception {
        assertThat(lines(MeetingExample::run))
                .containsExactly(
                        "steps taken together: 2",
                        "steps taken together: 2",
                        "steps taken together: 2",
                        "left to wait for: 0");
    }

    @Test
    void transfersToAndFroAreExact() throws Exception {
        assertThat(lines(TransferExample::run)).containsExactly("anna has 900, bert has 1100");
    }

    @Test
    void aDeadlockIsSeenAndBroken() throws Exception {
        List<String> lines = lines(InspectionExample::run);
        assertThat(lines).filteredOn(line -> line.startsWith("deadlock of 2")).hasSize(1);
        assertThat(lines)
                .anyMatch(line -> line.matches("  thread anna#\\d+, process \\d+ on .* \\(billing\\), client .*"));
        assertThat(lines)
                .anyMatch(line -> line.matches("  thread bert#\\d+, process \\d+ on .* \\(shipping\\), client .*"));
        assertThat(lines).contains("    holds lock 'stock'", "    waits for lock 'orders'");
        assertThat(lines)
                .anyMatch(line -> line.matches("  held by thread anna#.* token \\d+, for \\d+ m?s, \\d+ s left"));
        assertThat(lines).anyMatch(line -> line.matches("  awaited by thread bert#.*"));
        assertThat(lines)
                .contains(
                        "taken away from anna: true",
                        "anna lost the first lock: REVOKED",
                        "bert has both",
                        "anna has the second only");
    }

    @Test
    void aLateWriterIsRefused() throws Exception {
        List<String> lines = lines(FencingExample::run);
        assertThat(lines).hasSize(3);
        assertThat(lines.get(0)).isEqualTo("the first holder's lease is over: EXPIRED");
        assertThat(lines.get(1)).isEqualTo("the next holder writes: done");
        assertThat(lines.get(2)).matches("the first one writes, too late: refused, \\d+ is older than \\d+");
    }

    @Test
    void ticketsHaveNoGapAndOtherIdsGrow() throws Exception {
        List<String> lines = lines(IdsExample::run);
        assertThat(lines.subList(0, 3)).containsExactly("ticket 1", "ticket 2", "ticket 3");
        assertThat(lines.get(3)).isEqualTo("a thousand ids later: larger by 1000");
    }

    @Test
    void fiveMailsAnHourAreSent() throws Exception {
        assertThat(lines(RateLimitExample::run)).containsExactly("5 mails sent; the next one in 12 minutes");
    }

    @Test
    void aPaymentIsMadeOnce() throws Exception {
        assertThat(lines(IdempotencyExample::run))
                .containsExactly(
                        "request 1: receipt 1", "request 2: receipt 1", "request 3: receipt 1", "payments made: 1");
    }

    @Test
    void changesOfOneCustomerRunOneByOne() throws Exception {
        assertThat(lines(SerialExample::run)).containsExactly("changes of anna: 12345", "changes of bert: 12345");
    }

    @Test
    void whatWasBookedIsCancelledWhenAStepFails() throws Exception {
        assertThat(lines(SagaExample::run)).containsExactly("hotel cancelled", "flight cancelled", "Compensated");
    }

    @Test
    void regionsTellEachOtherWhatTheyCounted() throws Exception {
        try (LocalRedis america = LocalRedis.start()) {
            assertThat(lines((europe, out) -> RegionalExample.run(europe, america.uri(), out)))
                    .containsExactly("before they talk: 3 and 4", "afterwards: 7 and 7", "of these from Europe: 3");
        }
    }

    @Test
    void aBalanceIsTheSumOfItsMovements() throws Exception {
        assertThat(lines(EventSourcingExample::run))
                .containsExactly(
                        "a movement after an older state: refused, look again",
                        "balance: 30 after 51 movements",
                        "replayed from the first one: 30");
    }

    @Test
    void anAnswerWaitsForItsQuestion() throws Exception {
        assertThat(lines((redis, out) -> CausalOrderExample.run(out)))
                .containsExactly(
                        "The printer is out of paper.",
                        "(2 messages wait)",
                        "When are you free?",
                        "After six.",
                        "Then let us meet at seven.");
    }

    @Test
    void anOldInvoiceSaysWhatWasKnownThen() throws Exception {
        assertThat(lines(PriceHistoryExample::run))
                .containsExactly("yesterday's price: 2100", "yesterday's invoice, printed again: 1900");
    }

    @Test
    void aQuorumHoldsOnThreeServers() throws Exception {
        try (LocalRedis two = LocalRedis.start();
                LocalRedis three = LocalRedis.start()) {
            String[] servers = {redis.uri(), two.uri(), three.uri()};
            assertThat(lines((one, out) -> QuorumExample.run(servers, out)))
                    .containsExactly("held on a majority of 3 servers: true");
        }
    }
}
