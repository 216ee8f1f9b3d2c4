package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Differential test: the scripts of windowed counters against the released ones, which scan all buckets, and a mix of both. */
@Tag("long")
class WindowScriptsAgreeTest {

    private static final long WIDTH_MICROS = 3_600_000_000L;
    private static final String CURRENT = "window_frame.lua";
    private static final String RELEASED = "released/window_frame.lua";

    /** Runs a script at the given time, and returns its reply, the sorted hash, and the TTL in hours. */
    private static final String HARNESS = """
            local server, micros = redis, table.remove(ARGV, 1)
            local function clocked(call)
              return function(command, ...)
                if command == 'TIME' then return {string.sub(micros, 1, -7), string.sub(micros, -6)} end
                return call(command, ...)
              end
            end
            local reply = (function(redis)
            SCRIPT
            end)({call = clocked(server.call), pcall = clocked(server.pcall)})
            local fields = server.call('HKEYS', KEYS[1])
            table.sort(fields)
            for i, field in ipairs(fields) do fields[i] = field .. '=' .. server.call('HGET', KEYS[1], field) end
            return table.concat(reply, ' ') .. '; ' .. table.concat(fields, ' ')
              .. '; ' .. math.floor(server.call('PTTL', KEYS[1]) / 3600000 + 0.5)
            """;

    @AutoClose
    private final RedisServer server = RedisServer.start();

    private final Map<String, String> digests = new HashMap<>();
    private long micros = 1_800_000_000_000_000L;

    @ParameterizedTest(name = "{0} buckets")
    @ValueSource(ints = {1, 4, 60, 1000})
    void repliesAndBucketsAgree(int buckets) throws IOException {
        List<String> outcomes = new ArrayList<>();
        Random random = new Random(buckets);
        for (int step = 0; step < 600; step++) {
            micros += (long) (WIDTH_MICROS * bucketsToAdvance(random, buckets));
            int kind = random.nextInt(200);
            String script = kind == 0 ? "window_reset.lua" : kind < 40 ? "window_count.lua" : "window_add.lua";
            String[] args = kind < 40
                    ? new String[0]
                    : new String[] {"" + (1 + random.nextInt(3)), "" + random.nextInt(2 * buckets + 2)};
            String outcome = run("current", script, CURRENT, buckets, args);
            assertThat(outcome)
                    .as("step %d: %s", step, script)
                    .isEqualTo(run("released", script, RELEASED, buckets, args))
                    .isEqualTo(run("mixed", script, random.nextBoolean() ? CURRENT : RELEASED, buckets, args));
            outcomes.add(outcome.substring(0, outcome.indexOf(' ')));
        }
        assertThat(outcomes).containsOnly("count", "full");
    }

    /** Mostly short steps; also steps on both sides of the threshold for a scan, beyond the window, and back. */
    private static double bucketsToAdvance(Random random, int buckets) {
        return switch (random.nextInt(60)) {
            case 0 -> random.nextDouble(1.5 * buckets + 2);
            case 1, 2 -> -random.nextDouble(5);
            case 3, 4, 5, 6, 7, 8, 9, 10 -> random.nextDouble(2 * Math.sqrt(buckets) + 1);
            default -> random.nextDouble(2);
        };
    }

    @Test
    void aCallInEachBucketNeverReadsTheWholeHash() throws IOException {
        for (int call = 1; call <= 100; call++) {
            micros += WIDTH_MICROS;
            assertThat(run("quota", "window_add.lua", CURRENT, 60, "1", "99"))
                    .startsWith("count " + Math.min(call, 61) + " ");
        }
        assertThat(server.command("INFO", "commandstats")).contains("hmget").doesNotContain("hgetall");
    }

    @Test
    void aDamagedBucketIsReportedBeforeItIsSubtracted() throws IOException {
        run("damaged", "window_add.lua", CURRENT, 1, "1", "99");
        server.command("HSET", "damaged", "" + micros / WIDTH_MICROS, "z");
        micros += WIDTH_MICROS;
        run("damaged", "window_count.lua", CURRENT, 1);
        micros += WIDTH_MICROS;
        assertThat(run("damaged", "window_count.lua", CURRENT, 1))
                .startsWith("odd ")
                .contains("=z", "sum=1");
    }

    private String run(String key, String script, String frame, int buckets, String... args) throws IOException {
        if (!digests.containsKey(script + frame))
            digests.put(
                    script + frame, server.command("SCRIPT", "LOAD", HARNESS.replace("SCRIPT", source(script, frame))));
        List<String> command = new ArrayList<>(List.of("EVALSHA", digests.get(script + frame), "1", key, "" + micros));
        command.addAll(List.of(WIDTH_MICROS * buckets + "/" + buckets, "" + WIDTH_MICROS, "" + buckets));
        command.addAll(List.of(args));
        command.add("7");
        return server.command(command.toArray(String[]::new));
    }

    private static String source(String file, String frame) throws IOException {
        StringBuilder text = new StringBuilder();
        String resource = file.equals(CURRENT) ? frame : file;
        try (InputStream in = Objects.requireNonNull(RedisCounterStore.class.getResourceAsStream(resource), file)) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (!line.startsWith("--+ ")) text.append(line).append('\n');
                else for (String part : line.substring(4).split(" ", -1)) text.append(source(part, frame));
            }
        }
        return text.toString();
    }
}
