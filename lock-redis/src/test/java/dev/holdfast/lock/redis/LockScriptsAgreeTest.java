package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Differential test: the scripts that queue for a lock, against the released ones, in which every poll writes, and a mix of both. */
@Tag("long")
class LockScriptsAgreeTest {

    private static final String HOUR = "3600000";
    private static final int CURRENT = 0;
    private static final int RELEASED = 1;
    private static final int MIXED = 2;

    /** An odd claim marks a holder that may retain the lock. */
    private static final List<String> OWNERS =
            List.of("a:1:" + HOUR, "a:2:" + HOUR, "b:1:3599999", "c:1:" + HOUR, "d:1:" + HOUR);

    @AutoClose
    private final RedisServer server = RedisServer.start();

    private final ScriptHarness scripts = new ScriptHarness(server);

    @ParameterizedTest(name = "{0} keys")
    @ValueSource(ints = {3, 4})
    void repliesNotificationsAndKeysAgree(int keyCount) throws IOException {
        List<String> keys = Stream.of("lock", "fence", "queue", "asked")
                .limit(keyCount)
                .map(suffix -> "holdfast:{n}:" + suffix)
                .toList();
        List<String> outcomes = new ArrayList<>();
        for (int seed = 0; seed < 6; seed++) {
            server.command("FLUSHALL");
            Random random = new Random(seed);
            for (int step = 0; step < 60; step++) {
                scripts.advance(random.nextInt(3) * 1_000_007L);
                if (random.nextInt(5) == 0) disturb(keys, random);
                outcomes.add(step(keys, random, "seed " + seed + ", step " + step));
            }
        }
        for (String expected : List.of("1 18.*", "0 18.*", "1 7;.*", "0 7;.*", "2 7;.*", ".*published.*wanted.*"))
            assertThat(outcomes).anyMatch(outcome -> outcome.matches(expected), expected);
    }

    private String step(List<String> keys, Random random, String where) throws IOException {
        String owner = OWNERS.get(random.nextInt(OWNERS.size()));
        String waited = Integer.toString(random.nextInt(4));
        List<String> call = switch (random.nextInt(6)) {
            case 0 -> List.of("lock_leave.lua", owner, "7");
            case 1 -> List.of("lock_yield.lua", OWNERS.get(0), OWNERS.get(1), HOUR, waited, "7");
            default -> List.of("lock_acquire.lua", owner, HOUR, waited, "7");
        };
        String script = call.get(0);
        List<String> args = call.subList(1, call.size());
        // A release never joins the queue.
        String released = script.equals("lock_leave.lua") ? script : "released/" + script;
        String outcome = scripts.run(CURRENT, script, keys, args);
        assertThat(outcome)
                .as("%s: %s", where, call)
                .isEqualTo(scripts.run(RELEASED, released, keys, args))
                .isEqualTo(scripts.run(MIXED, random.nextBoolean() ? script : released, keys, args));
        return outcome;
    }

    /** Evicts a key, or changes the queue's TTL as passing time or a clock that is set back would. */
    private void disturb(List<String> keys, Random random) {
        String[] command = random.nextBoolean()
                ? new String[] {"DEL", keys.get(random.nextInt(keys.size()))}
                : new String[] {
                    "PEXPIRE", keys.get(2), List.of("200000", "280000", HOUR).get(random.nextInt(3))
                };
        for (int database : List.of(CURRENT, RELEASED, MIXED)) scripts.command(database, command);
    }
}
