package dev.holdfast.lock.redis;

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
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Differential test: acquiring and releasing a share, with their fast paths, against the released scripts, which have none. */
@Tag("long")
class ShareScriptsAgreeTest {

    private static final long HOUR_MILLIS = 3_600_000;

    /**
     * Runs a script in the given database at the given time, and returns its reply, notifications, keys and TTLs. The TTLs follow the
     * real clock, so they are rounded up to 5 minutes. The client "c" has no subscription.
     */
    private static final String HARNESS = """
            local server, seen = redis, {}
            server.call('SELECT', table.remove(ARGV, 1))
            local micros = table.remove(ARGV, 1)
            local function call(command, ...)
              local args = {...}
              if command == 'TIME' then return {string.sub(micros, 1, -7), tostring(string.sub(micros, -6) + 0)} end
              if command == 'PUBSUB' then return {args[2], 1, args[3], string.sub(args[3], -2) == ':c' and 0 or 1} end
              if command == 'PUBLISH' then return table.insert(seen, 'published ' .. table.concat(args, ' ')) end
              return server.call(command, ...)
            end
            local reply = (function(redis)
            SCRIPT
            end)({call = call, pcall = call})
            table.insert(seen, 1, type(reply) == 'table' and table.concat(reply, ' ') or reply)
            for _, key in ipairs(KEYS) do
              local kind = server.call('TYPE', key).ok
              local value = kind == 'zset' and server.call('ZRANGE', key, 0, -1, 'WITHSCORES')
                or kind == 'hash' and server.call('HGETALL', key) or {server.call('GET', key) or 'none'}
              table.insert(seen, key .. ' ' .. table.concat(value, ' ') .. ' TTL ' .. math.ceil(server.call('PTTL', key) / 300000))
            end
            return table.concat(seen, '; ')
            """;

    @AutoClose
    private final RedisServer server = RedisServer.start();

    private final Map<String, String> digests = new HashMap<>();
    private long micros = 1_800_000_000_000_000L;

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
                micros += random.nextInt(20) == 0 ? HOUR_MILLIS * 1_000 : random.nextInt(3) * 1_000_007L;
                int client = random.nextInt(modes.size());
                String owner = "abcd".charAt(client) + ":1:" + (HOUR_MILLIS - 1) + ":" + modes.get(client);
                String lease = Long.toString(HOUR_MILLIS * (1 + random.nextInt(2)));
                if (random.nextInt(8) == 0) disturb(keys, random);
                boolean acquires = random.nextBoolean();
                String script = acquires ? "share_acquire.lua" : "share_leave.lua";
                List<String> args = acquires
                        ? List.of(owner, lease, "" + random.nextInt(3), "" + random.nextInt(2), counts, "7")
                        : List.of(owner, counts, "7");
                String outcome = run(0, script, keys, args);
                assertThat(outcome)
                        .as("seed %d, step %d: %s %s", seed, step, script, args)
                        .isEqualTo(run(1, "released/" + script, keys, args));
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
                case 0 -> delete(database, evicted);
                case 1 -> run(database, "share_resize.lua", keys, List.of(size, "1", "7"));
                default -> {
                    delete(database, keys.get(1));
                    delete(database, keys.get(2));
                    run(database, "share_reclaim.lua", keys, List.of("e:1:1:p2/3 " + HOUR_MILLIS + " 1 0 0", "7"));
                }
            }
        }
    }

    private void delete(int database, String key) {
        server.command(
                "EVAL", "redis.call('SELECT', ARGV[1]) return redis.call('DEL', KEYS[1])", "1", key, "" + database);
    }

    private String run(int database, String script, List<String> keys, List<String> args) throws IOException {
        if (!digests.containsKey(script))
            digests.put(
                    script,
                    server.command("SCRIPT", "LOAD", HARNESS.replace("SCRIPT", "local epoch = 1\n" + source(script))));
        List<String> command = new ArrayList<>(List.of("EVALSHA", digests.get(script), "" + keys.size()));
        command.addAll(keys);
        command.addAll(List.of("" + database, "" + micros));
        command.addAll(args);
        return server.command(command.toArray(String[]::new));
    }

    private static String source(String file) throws IOException {
        StringBuilder text = new StringBuilder();
        try (InputStream in = Objects.requireNonNull(RedisLeaseStore.class.getResourceAsStream(file), file)) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (!line.startsWith("--+ ")) text.append(line).append('\n');
                else for (String part : line.substring(4).split(" ", -1)) text.append(source(part));
            }
        }
        return text.toString();
    }
}
