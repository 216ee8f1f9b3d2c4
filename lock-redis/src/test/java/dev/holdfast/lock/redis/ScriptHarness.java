package dev.holdfast.lock.redis;

import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs scripts with a virtual clock, each version in a database of its own, so that differential tests can compare the outcomes. */
final class ScriptHarness {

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
              if command == 'PTTL' and (string.find(args[1], ':lock$') or string.find(args[1], '%-fence$')) then
                return math.ceil(server.call(command, ...) / 300000) * 300000
              end
              return server.call(command, ...)
            end
            local reply = (function(redis)
            SCRIPT
            end)({call = call, pcall = call, REDIS_VERSION_NUM = server.REDIS_VERSION_NUM})
            table.insert(seen, 1, type(reply) == 'table' and table.concat(reply, ' ') or reply)
            for _, key in ipairs(KEYS) do
              local kind = server.call('TYPE', key).ok
              local value = kind == 'zset' and server.call('ZRANGE', key, 0, -1, 'WITHSCORES')
                or kind == 'hash' and server.call('HGETALL', key) or {server.call('GET', key) or 'none'}
              table.insert(seen, key .. ' ' .. table.concat(value, ' ') .. ' TTL ' .. math.ceil(server.call('PTTL', key) / 300000))
            end
            return table.concat(seen, '; ')
            """;

    private final RedisServer server;
    private final Map<String, String> digests = new HashMap<>();
    private long micros = 1_800_000_000_000_000L;

    ScriptHarness(RedisServer server) {
        this.server = server;
    }

    void advance(long byMicros) {
        micros += byMicros;
    }

    void command(int database, String... words) {
        List<String> command = new ArrayList<>(List.of(
                "EVAL", "redis.call('SELECT', ARGV[1]) return redis.call(unpack(ARGV, 2))", "0", "" + database));
        command.addAll(List.of(words));
        server.command(command.toArray(String[]::new));
    }

    String run(int database, String script, List<String> keys, List<String> args) throws IOException {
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
