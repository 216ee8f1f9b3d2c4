package dev.holdfast.redis.testing;

import dev.holdfast.redis.Script;
import dev.holdfast.rig.RedisClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Records the keys that scripts write and the messages they send, in order. The text is the same each time: times and
 * process ids are replaced by placeholders.
 *
 * <p>The record is a layout. Clients of different releases understand each other if it stays the same. What a client
 * and its own scripts exchange is not part of it.
 */
public final class Transcript implements AutoCloseable {

    private static final String END = "holdfast:end of a step";
    private static final Pattern MICROS = Pattern.compile("\\b1\\d{15}\\b");
    private static final Pattern RUN = Pattern.compile("\\b[0-9a-f]{40}\\b");
    private static final Pattern CLIENT = Pattern.compile("(?<![\\w-])[\\w-]{22}(?=:\\d+:)");
    private static final Pattern MILLIS = Pattern.compile("\\b1\\d{12}\\b");

    private final RedisClient asking;
    private final RedisClient listening;
    private final StringBuilder text = new StringBuilder();
    private Map<String, String> known = new TreeMap<>();

    /** Records a server that nobody else uses at the same time. */
    public Transcript(RedisServer server) {
        asking = new RedisClient(URI.create(server.uri()));
        listening = new RedisClient(URI.create(server.uri()));
        listening.command("PSUBSCRIBE", "holdfast:*");
    }

    /** Starts again, with an empty server. */
    public void chapter(String title) {
        asking.command("FLUSHALL");
        known = new TreeMap<>();
        text.append("\n== ").append(title).append('\n');
    }

    /** Notes that a script is about to be sent. */
    public void next(Script script) {
        settle();
        text.append(script).append('\n');
    }

    /** Records the changes since the last step. */
    public void settle() {
        Map<String, String> kept = new TreeMap<>();
        for (String key : lines(asking.command("KEYS", "holdfast:*"))) kept.put(key, described(key));
        known.keySet().stream()
                .filter(key -> !kept.containsKey(key))
                .forEach(key -> text.append("  gone ").append(key).append('\n'));
        kept.forEach((key, content) -> {
            if (!content.equals(known.get(key)))
                text.append("  kept ").append(key).append(", ").append(content).append('\n');
        });
        known = kept;
        addMessages();
    }

    private void addMessages() {
        asking.command("PUBLISH", END, "");
        while (true) {
            String[] message = listening.receive().split("\n", 4);
            if (message[2].equals(END)) return;
            // From a client to itself.
            if (message[3].startsWith("echo ")) continue;
            text.append("  said on ").append(message[2]).append(": ");
            text.append(withoutTimes(message[3])).append('\n');
        }
    }

    /**
     * Returns the whole record. A copy is written to {@code target}, with the name of the resource it is compared
     * with.
     */
    public String text(String resource) {
        try {
            Files.createDirectories(Path.of("target"));
            Files.writeString(Path.of("target", resource), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Reads an earlier record from the package of {@code anchor} on the class path; empty if there is none. */
    public static String recorded(Class<?> anchor, String resource) {
        try (InputStream in = anchor.getResourceAsStream(resource)) {
            return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        asking.close();
        listening.close();
    }

    private String described(String key) {
        String type = asking.command("TYPE", key);
        return type + ", " + expiry(key) + ": "
                + withoutTimes(content(key, type)).replaceAll("^timed:\\d+:", "timed:TIME:");
    }

    private String expiry(String key) {
        long millis = Long.parseLong(asking.command("PTTL", key));
        // Not rounded up for the millisecond that some scripts add.
        return millis < 0 ? "stays" : "expires within " + (millis + 59_000) / 60_000 + " min";
    }

    private String content(String key, String type) {
        return switch (type) {
            case "string" -> asking.command("GET", key);
            case "hash" -> withoutClocks(key, pairs(asking.command("HGETALL", key)));
            case "zset" -> pairs(asking.command("ZRANGE", key, "0", "-1", "WITHSCORES"));
            case "set" -> String.join(" ", lines(asking.command("SMEMBERS", key)));
            default -> asking.command("LRANGE", key, "0", "-1").replace("\n", " | ");
        };
    }

    private static String pairs(String reply) {
        Map<String, String> pairs = new TreeMap<>();
        String[] words = reply.split("\n", -1);
        for (int i = 0; i + 1 < words.length; i += 2) pairs.put(words[i], words[i + 1]);
        return pairs.toString();
    }

    private static List<String> lines(String reply) {
        return Arrays.stream(reply.split("\n"))
                .filter(line -> !line.isEmpty())
                .sorted()
                .toList();
    }

    /** A queue stores its clock in ms, a time window in buckets, and reservations with an offset. */
    private static String withoutClocks(String key, String content) {
        if (key.endsWith("asked")) return content.replaceAll("=\\d{1,9}\\b", "=CLOCK");
        if (key.endsWith("reserved")) return content.replaceAll("(clock=\\d+)\\.\\d+", "$1.OFFSET");
        if (key.endsWith("window")) return content.replaceAll("\\b\\d{3}\\b", "BUCKET");
        return content;
    }

    private static String withoutTimes(String text) {
        String steady = RUN.matcher(text).replaceAll("RUN");
        steady = CLIENT.matcher(steady).replaceAll("CLIENT");
        steady = MICROS.matcher(steady).replaceAll("MICROS");
        return MILLIS.matcher(steady).replaceAll("MILLIS");
    }
}
