package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.counter.UnexpectedValueException;
import dev.holdfast.counter.region.RegionalCounter;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.testing.FaultProxy.Cut;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Regional counters on two servers: regions that are cut off, and servers that forget or were restored from a backup. */
@Timeout(120)
@Tag("long")
class RedisRegionFaultTest extends ThroughAProxy {

    private static final String KEY = "holdfast:{likes}:regions";

    private final RedisServer far = RedisServer.shared();
    private RegionalCounter europe;
    private RegionalCounter america;

    @BeforeEach
    final void openRegions() {
        europe = region(server.uri(), "europe", Duration.ofSeconds(20));
        america = region(far.uri(), "america", Duration.ofSeconds(20));
    }

    private RegionalCounter region(String uri, String region, Duration patience) {
        return RegionalCounter.on(client(uri, patience), "likes", region);
    }

    private static void bothKnow(long value, RegionalCounter... regions) {
        for (RegionalCounter region : regions) assertThat(region.get().value()).isEqualTo(value);
    }

    @Test
    void aRegionThatIsCutOffCountsOnAndIsHeardOfAfterwards() {
        RegionalCounter link = region(proxy.uri(), "europe", Duration.ofMillis(100));
        europe.add(5);
        america.add(7);
        america.exchange(link);
        proxy.refuse();
        proxy.cut(Cut.RST);
        europe.add(10);
        america.add(20);
        assertThatThrownBy(() -> america.exchange(link)).isInstanceOf(HoldfastException.class);
        bothKnow(15 + 7, europe);
        bothKnow(5 + 27, america);
        proxy.pass();
        Awaitility.await().ignoreExceptions().until(() -> america.exchange(link).value() == 42);
        bothKnow(42, europe, america);
    }

    @Test
    void anExchangeWhoseAnswersAreLostCountsNothingTwice() {
        RegionalCounter link = region(proxy.uri(), "europe", Duration.ofSeconds(20));
        europe.add(5);
        america.add(7);
        for (Cut cut : Cut.values()) {
            proxy.swallowNextReply(cut);
            assertThat(america.exchange(link).value()).isEqualTo(12);
        }
        assertThat(proxy.swallowed()).isEqualTo(Cut.values().length);
        bothKnow(12, europe, america);
    }

    @Test
    void anAdditionWhoseAnswerIsLostIsNotRepeated() {
        RegionalCounter link = region(proxy.uri(), "europe", Duration.ofSeconds(20));
        link.increment();
        proxy.swallowNextReply(Cut.FIN);
        assertThatThrownBy(link::increment).isInstanceOf(OutcomeUnknownException.class);
        bothKnow(2, europe);
    }

    /** The fields of the counter, to be written back later: a backup. */
    private List<String> backup() {
        List<String> fields = new ArrayList<>(List.of("HSET", KEY));
        for (String field : List.of("row", "plus", "minus", "known")) {
            fields.add(field);
            fields.add(server.command("HGET", KEY, field));
        }
        return fields;
    }

    private void restore(List<String> backup) {
        server.command(backup.toArray(String[]::new));
    }

    @Test
    @DisplayName("A region that is restored from an old backup counts neither twice nor backwards")
    void aRestoredRegionCountsNeitherTwiceNorBackwards() {
        europe.add(60);
        europe.add(-10);
        america.add(1_000);
        america.exchange(europe);
        List<String> backup = backup();
        europe.add(40);
        europe.add(-5);
        america.exchange(europe); // America knows of 100 additions, of which the backup has 60
        server.restart();
        restore(backup);
        europe = region(server.uri(), "europe", Duration.ofSeconds(20));
        bothKnow(1_050, europe);
        assertThat(europe.add(3).value()).isEqualTo(1_053);
        assertThat(america.get().value()).isEqualTo(1_085);
        assertThat(america.exchange(europe).value())
                .as("all that America knew, and what was added since the restoration")
                .isEqualTo(1_088);
        europe.increment();
        america.exchange(europe);
        bothKnow(1_089, europe, america);
    }

    @Test
    void aRegionThatLostEverythingGetsItBackFromTheOthers() {
        europe.add(60);
        america.exchange(europe);
        server.restart();
        europe = region(server.uri(), "europe", Duration.ofSeconds(20));
        assertThat(europe.add(2).value()).isEqualTo(2);
        america.exchange(europe);
        bothKnow(62, europe, america);
    }

    @Test
    @DisplayName("If the key alone is put back, additions count again from the next exchange on")
    void aKeyThatIsPutBackIsNoticedByTheNextExchange() {
        europe.add(60);
        List<String> backup = backup();
        europe.add(40);
        america.exchange(europe);
        restore(backup);
        bothKnow(60, europe);
        america.exchange(europe);
        bothKnow(100, europe, america);
        europe.add(7);
        america.exchange(europe);
        bothKnow(107, europe, america);
    }

    @Test
    void aServerThatIsRestartedOftenLeavesABoundedKey() {
        europe.increment();
        america.exchange(europe);
        long size = 0;
        for (int run = 2; run <= 40; run++) {
            String row = server.command("HGET", KEY, "row");
            server.command("HSET", KEY, "row", row.replaceFirst(" \\S+ ", " formerRun" + run + " "));
            europe.increment();
            if (run % 3 == 0) america.exchange(europe);
            if (run == 20) size = Long.parseLong(server.command("HSTRLEN", KEY, "known"));
        }
        america.exchange(europe);
        bothKnow(40, europe, america);
        assertThat(Long.parseLong(server.command("HSTRLEN", KEY, "known"))).isBetween(size - 200, size + 200);
        assertThat(server.command("KEYS", "*")).isEqualTo(KEY);
        assertThat(server.command("PTTL", KEY)).isEqualTo("-1");
    }

    /** Old rows are added up in the order of their ids. A new row with a smaller id would seem to be one of them. */
    @Test
    void aServerWhoseClockWasSetBackLosesNothing() {
        long future = 9_000_000_000_000_000L; // microseconds: the year 2255
        for (int run = 1; run <= 12; run++) {
            europe.increment();
            server.command("HSET", KEY, "row", future + run + " formerRun" + run + " europe");
        }
        america.exchange(europe);
        europe.increment();
        america.exchange(europe);
        bothKnow(13, europe, america);
    }

    @ParameterizedTest
    @DisplayName("Foreign data is reported and left unchanged")
    @ValueSource(
            strings = {
                "SET,abc",
                "RPUSH,1",
                "HSET,a,b",
                "HSET,row,x",
                "HSET,row,99999999999999999999 a b",
                "HSET,row,1 RUN europe,plus,x",
                "HSET,row,1 RUN europe,plus,,minus,0"
            })
    void foreignValuesAreReported(String write) {
        String run = server.command("INFO", "server")
                .lines()
                .filter(line -> line.startsWith("run_id:"))
                .findFirst()
                .orElseThrow()
                .substring(7)
                .strip();
        List<String> words = new ArrayList<>(List.of(write.replace("RUN", run).split(",", -1)));
        words.add(1, KEY);
        server.command(words.toArray(String[]::new));
        String before = server.command("DUMP", KEY);
        for (ThrowingCallable operation :
                List.<ThrowingCallable>of(europe::increment, europe::get, () -> america.exchange(europe)))
            assertThatThrownBy(operation)
                    .isInstanceOf(UnexpectedValueException.class)
                    .hasMessageContaining("\"likes\"");
        assertThat(server.command("DUMP", KEY)).isEqualTo(before);
    }
}
