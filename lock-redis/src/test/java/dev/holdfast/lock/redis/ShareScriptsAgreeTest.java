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
import org.junit.jupiter.api.Test;

/** Differential test: acquiring and releasing a share, with their fast paths, against the released scripts, which have none. */
@Tag("long")
class ShareScriptsAgreeTest {

    private static final long HOUR_MILLIS = 3_600_000;

    @AutoClose
    private final RedisServer server = RedisServer.start();

    private final ScriptHarness scripts = new ScriptHarness(server);

    @Test
    void semaphoresAgree() throws IOException {
        compare(keys("holders", "fence", "size", "queue", "asked", "sizes"), List.of("p1/3", "p1/3", "p2/3", "p1/2"));
    }

    @Test
    void readWriteLocksAgree() throws IOException {
        compare(keys("holders", "fence", "queue", "asked"), List.of("r", "r", "w"));
    }

    private static List<String> keys(String... suffixes) {
        return Stream.of(suffixes).map(suffix -> "holdfast:{n}:share-" + suffix).toList();
    }

    private void compare(List<String> keys, List<String> modes) throws IOException {
        List<String> outcomes = new ArrayList<>();
        for (int seed = 0; seed < 30; seed++) {
            server.command("FLUSHALL");
            Random random = new Random(seed);
            String counts = Integer.toString(seed % 2);
            for (int step = 0; step < 60; step++) {
                scripts.advance(random.nextInt(20) == 0 ? HOUR_MILLIS * 1_000 : random.nextInt(3) * 1_000_007L);
                int client = random.nextInt(modes.size());
                String owner = "abcd".charAt(client) + ":1:" + (HOUR_MILLIS - 1) + ":" + modes.get(client);
                String lease = Long.toString(HOUR_MILLIS * (1 + random.nextInt(2)));
                if (random.nextInt(8) == 0) disturb(keys, random);
                boolean acquires = random.nextBoolean();
                String script = acquires ? "share_acquire.lua" : "share_leave.lua";
                List<String> args = acquires
                        ? List.of(owner, lease, "" + random.nextInt(3), "" + random.nextInt(2), counts, "7")
                        : List.of(owner, counts, "7");
                String outcome = scripts.run(0, script, keys, args);
                String released = scripts.run(1, "released/" + script, keys, args);
                if (!acquires && keys.size() == 4 && released.startsWith("1 7") && released.contains("-holders none")) {
                    // The one intended difference: the last holder's release shortens the TTL of the token.
                    scripts.command(1, "PEXPIRE", keys.get(1), "600000");
                    released = released.replaceFirst("(-fence \\d+ TTL )\\d+", "$12");
                }
                assertThat(outcome)
                        .as("seed %d, step %d: %s %s", seed, step, script, args)
                        .isEqualTo(released);
                outcomes.add(outcome);
            }
        }
        for (String expected : List.of("1 18.*", "0 18.*", "1 7;.*", "0 7;.*", ".*published.*"))
            assertThat(outcomes).anyMatch(outcome -> outcome.matches(expected), expected);
    }

    /** Evicts a key, resizes the semaphore, or reclaims permits after its size and fence were lost. */
    private void disturb(List<String> keys, Random random) throws IOException {
        int kind = keys.get(2).endsWith("size") ? random.nextInt(3) : 0;
        String evicted = keys.get(random.nextInt(keys.size()));
        String size = Integer.toString(1 + random.nextInt(4));
        for (int database = 0; database < 2; database++) {
            switch (kind) {
                case 0 -> scripts.command(database, "DEL", evicted);
                case 1 -> scripts.run(database, "share_resize.lua", keys, List.of(size, "3", "1", "7"));
                default -> {
                    scripts.command(database, "DEL", keys.get(1));
                    scripts.command(database, "DEL", keys.get(2));
                    scripts.run(
                            database, "share_reclaim.lua", keys, List.of("e:1:1:p2/3 " + HOUR_MILLIS + " 1 0 0", "7"));
                }
            }
        }
    }
}
