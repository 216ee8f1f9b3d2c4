package dev.holdfast.redis.testing;

import dev.holdfast.rig.TcpProxy;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * A proxy that changes commands on their way to a server, and replies on their way back, as hosted services
 * do.
 */
public final class CommandProxy extends TcpProxy {

    /** One character for each byte. */
    private static final Charset BYTES = StandardCharsets.ISO_8859_1;

    /** What a proxy changes. */
    interface Changes {

        /** The command to send in place of this one. */
        List<String> command(List<String> words);

        /** The reply, or message, to send in place of this one; each is a whole value of the protocol. */
        default String reply(String value) {
            return value;
        }

        /** After this time without a command the proxy closes a connection; zero for never. */
        default Duration longestSilence() {
            return Duration.ZERO;
        }

        /** After this time without a login the proxy closes a connection; zero for never. */
        default Duration longestLogin() {
            return Duration.ZERO;
        }
    }

    private final Changes changes;

    CommandProxy(RedisServer server, Changes changes) {
        super(server.address());
        this.changes = changes;
        open();
    }

    /**
     * A proxy that refuses some commands with its own error text.
     *
     * @param words the whole line after {@code '-'}
     * @param refused the refused commands in upper case
     */
    public static CommandProxy refusing(RedisServer server, String words, String... refused) {
        Set<String> all = Set.of(refused);
        return new CommandProxy(
                server, command -> all.contains(command.get(0).toUpperCase(Locale.ROOT)) ? refusal(words) : command);
    }

    /** A sharding proxy: it rejects every script with keys under several hash tags, with this error. */
    public static CommandProxy sharding(RedisServer server, String words) {
        return new CommandProxy(server, command -> {
            if (!command.get(0).startsWith("EVAL")) return command;
            long tags = command.subList(3, 3 + Integer.parseInt(command.get(2))).stream()
                    .map(key -> key.substring(0, key.indexOf('}') + 1))
                    .distinct()
                    .count();
            return tags > 1 ? refusal(words) : command;
        });
    }

    /** A proxy that forwards every command, and replaces the replies that this function changes. */
    public static CommandProxy replacingReplies(RedisServer server, UnaryOperator<String> replace) {
        return new CommandProxy(server, new Changes() {
            @Override
            public List<String> command(List<String> words) {
                return words;
            }

            @Override
            public String reply(String value) {
                return replace.apply(value);
            }
        });
    }

    /** As {@link #replacingReplies}, and rejects every script that begins with a shebang, with this error. */
    public static CommandProxy withoutShebangs(RedisServer server, String words, UnaryOperator<String> replace) {
        return new CommandProxy(server, new Changes() {
            @Override
            public List<String> command(List<String> command) {
                return command.get(0).equals("EVAL") && command.get(1).startsWith("#!") ? refusal(words) : command;
            }

            @Override
            public String reply(String value) {
                return replace.apply(value);
            }
        });
    }

    /** A command whose reply is this error. The server sends it, so that it arrives in the order of the replies. */
    static List<String> refusal(String words) {
        return List.of("EVAL", "return {err = ARGV[1]}", "0", words);
    }

    @Override
    protected void join(Socket client, Socket upstream) throws IOException {
        client.setSoTimeout(Math.toIntExact(changes.longestSilence().toMillis()));
        Logins logins = new Logins();
        if (!changes.longestLogin().isZero()) start(() -> logins.closeWhenOver(client, changes.longestLogin()));
        start(() -> {
            try (client) {
                answer(new BufferedInputStream(upstream.getInputStream()), client.getOutputStream(), logins);
            }
        });
        start(() -> {
            try (upstream) {
                ask(new BufferedInputStream(client.getInputStream()), upstream.getOutputStream(), logins);
            }
        });
    }

    private void ask(InputStream in, OutputStream out, Logins logins) throws IOException {
        while (true) {
            List<String> words = changes.command(command(in));
            if (words.get(0).equalsIgnoreCase("AUTH") || words.contains("AUTH")) logins.requested();
            StringBuilder frame = new StringBuilder("*" + words.size() + "\r\n");
            for (String word : words) frame.append(bulk(word));
            out.write(frame.toString().getBytes(BYTES));
            out.flush();
        }
    }

    private void answer(InputStream in, OutputStream out, Logins logins) throws IOException {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        while (true) {
            value.reset();
            copyValue(in, value);
            String text = value.toString(BYTES);
            // The second: of a connection with subscriptions, by the older protocol.
            if (text.startsWith("-WRONGPASS") || text.startsWith("-ERR Can't execute 'auth'")) logins.refused();
            out.write(changes.reply(text).getBytes(BYTES));
            if (in.available() == 0) out.flush();
        }
    }

    /** A text of the protocol, with its length before it. */
    static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    private static List<String> command(InputStream in) throws IOException {
        int size = Integer.parseInt(line(in).substring(1));
        List<String> words = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            words.add(new String(in.readNBytes(Integer.parseInt(line(in).substring(1))), BYTES));
            in.skipNBytes(2);
        }
        return words;
    }

    /** Copies one value, with all that it contains. */
    private static void copyValue(InputStream in, ByteArrayOutputStream out) throws IOException {
        String line = line(in);
        out.writeBytes((line + "\r\n").getBytes(BYTES));
        char type = line.charAt(0);
        if (line.endsWith("-1") || "+-:_#,(".indexOf(type) >= 0) return;
        int size = Integer.parseInt(line.substring(1));
        if ("$=!".indexOf(type) >= 0) out.writeBytes(in.readNBytes(size + 2));
        else for (int i = 0; i < (type == '%' || type == '|' ? 2 * size : size); i++) copyValue(in, out);
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\r'; c = in.read()) {
            if (c < 0) throw new EOFException("closed");
            line.append((char) c);
        }
        in.skipNBytes(1);
        return line.toString();
    }

    /** When a connection logged in. */
    private static final class Logins {

        private volatile long last = System.nanoTime();
        private volatile long before = last;

        void requested() {
            before = last;
            last = System.nanoTime();
        }

        void refused() {
            last = before;
        }

        void closeWhenOver(Socket client, Duration longest) throws IOException {
            for (long rest = longest.toNanos(); rest > 0; rest = longest.toNanos() - (System.nanoTime() - last))
                LockSupport.parkNanos(rest);
            client.close();
        }
    }
}
