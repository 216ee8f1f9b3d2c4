package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * One state for each guard of {@code permit_take.lua} and {@code permit_release.lua}. After every step, the reply, notifications, keys
 * and TTLs must equal those of the released scripts, which have no fast path.
 */
class FreePermitScriptsTest {

    private static final long HOUR_MILLIS = 3_600_000;
    private static final List<String> KEYS = Stream.of("holders", "fence", "size", "queue", "asked", "sizes")
            .map(suffix -> "holdfast:{n}:share-" + suffix)
            .toList();
    private static final String HOLDERS = KEYS.get(0);
    private static final String FENCE = KEYS.get(1);
    private static final String SIZE = KEYS.get(2);

    private static final String ONE = "a:1:3599999:p1/3";
    private static final String ANOTHER = "b:1:3599999:p1/3";
    private static final String ALL = "d:1:3599999:p3/3";

    private static final String DONE = "1 ";
    private static final String BUSY = "0 ";

    @AutoClose
    private final RedisServer server = RedisServer.start();

    private final ScriptHarness scripts = new ScriptHarness(server);

    @Test
    void anotherSizeIsRefused() throws IOException {
        acquire(ONE, 1);
        assertThat(acquire("b:1:3599999:p1/9", 1)).startsWith("3 3 ");
    }

    @Test
    void theFirstUserAfterAResizeRecordsItsSize() throws IOException {
        onBoth("SET", SIZE, "3 0 0");
        assertThat(acquire(ONE, 1)).contains(SIZE + " 3 3 1 ");
    }

    @Test
    void aFullSemaphoreIsBusy() throws IOException {
        acquire(ALL, 1);
        assertThat(acquire(ONE, 1)).startsWith(BUSY);
    }

    @Test
    void aRequestThatFitsDoesNotOvertakeAWaiter() throws IOException {
        acquire(ONE, 1);
        acquire(ALL, 1);
        assertThat(acquire(ANOTHER, 1)).startsWith(BUSY);
    }

    @Test
    void aWaiterIsServedFirstAfterTheHoldersHaveExpired() throws IOException {
        acquire(ONE, 1);
        acquire(ALL, 1);
        onBoth("DEL", HOLDERS, KEYS.get(4));
        assertThat(acquire(ANOTHER, 1)).startsWith(BUSY).contains(HOLDERS + " " + ALL);
    }

    @Test
    void permitsThatExpiredWithTheirKeyAreNotCounted() throws IOException {
        acquire(ONE, 1);
        onBoth("DEL", HOLDERS);
        assertThat(acquire(ANOTHER, 1)).contains(SIZE + " 3 3 1 ");
    }

    @Test
    void anAcquisitionDropsExpiredLeases() throws IOException {
        acquire(ONE, 1);
        advanceHours(1);
        assertThat(acquire(ANOTHER, 1)).startsWith(DONE).doesNotContain(ONE);
    }

    @Test
    void aRetriedAcquisitionCountsOnce() throws IOException {
        acquire(ONE, 1);
        assertThat(acquire(ONE, 1)).contains(SIZE + " 3 3 1 ");
    }

    @Test
    void theHoldersExpireWithTheLongestLease() throws IOException {
        acquire(ONE, 1);
        // The unit is 5 minutes.
        assertThat(acquire(ANOTHER, 2)).contains("TTL 24;");
        release(ONE);
        assertThat(acquire(ONE, 1)).contains("TTL 24;");
    }

    @Test
    void anAcquisitionCorrectsTheLeasesAfterTheClockWasSetBack() throws IOException {
        acquire(ONE, 1);
        setClockBack();
        acquire(ANOTHER, 2);
        advanceHours(1);
        assertThat(release(ANOTHER)).doesNotContain(ONE);
    }

    @Test
    void aReleaseCorrectsTheLeasesAfterTheClockWasSetBack() throws IOException {
        acquire(ONE, 1);
        acquire(ANOTHER, 1);
        setClockBack();
        release(ANOTHER);
        advanceHours(1);
        assertThat(acquire(ALL, 1)).startsWith(DONE);
    }

    @Test
    void aReleaseServesAWaiter() throws IOException {
        acquire(ONE, 1);
        acquire(ALL, 1);
        assertThat(release(ONE)).contains("published", HOLDERS + " " + ALL);
    }

    @Test
    void theReleaseOfAnExpiredLeaseIsRefused() throws IOException {
        acquire(ONE, 1);
        advanceHours(1);
        assertThat(release(ONE)).doesNotStartWith(DONE);
    }

    @Test
    void aReleaseCountsTheHoldersIfTheSizeWasEvicted() throws IOException {
        acquire(ONE, 1);
        acquire(ANOTHER, 1);
        onBoth("DEL", SIZE);
        assertThat(release(ONE)).contains(SIZE + " 0 0 1 ");
    }

    @Test
    void aRetriedReleaseCountsOnce() throws IOException {
        acquire(ONE, 1);
        acquire(ANOTHER, 1);
        release(ONE);
        assertThat(release(ONE)).doesNotStartWith(DONE).contains(SIZE + " 3 3 1 ");
    }

    private String acquire(String owner, int hours) throws IOException {
        return compare("share_acquire.lua", List.of(owner, "" + hours * HOUR_MILLIS, "1", "", "1", "7"));
    }

    private String release(String owner) throws IOException {
        return compare("share_leave.lua", List.of(owner, "1", "7"));
    }

    private String compare(String script, List<String> args) throws IOException {
        scripts.advance(7);
        String outcome = scripts.run(0, script, KEYS, args);
        assertThat(outcome).isEqualTo(scripts.run(1, "released/" + script, KEYS, args));
        return outcome;
    }

    private void advanceHours(int hours) {
        scripts.advance(hours * HOUR_MILLIS * 1_000);
    }

    /** The scripts see the step in the fence key, whose TTL is otherwise at most 48 hours. */
    private void setClockBack() {
        advanceHours(-5);
        onBoth("PEXPIRE", FENCE, "" + (48 + 5) * HOUR_MILLIS);
    }

    private void onBoth(String... command) {
        scripts.command(0, command);
        scripts.command(1, command);
    }
}
