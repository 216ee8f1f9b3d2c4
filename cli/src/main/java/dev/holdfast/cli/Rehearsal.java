package dev.holdfast.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Runs the usual subcommands without Redis, so that a JVM can record which classes they need and load them faster from
 * then on. {@code prepare-start} calls it when the command is built or installed. Whatever answers that are missing here
 * cost is speed.
 */
public final class Rehearsal {

    private Rehearsal() {}

    /** Ends with 0 if all subcommands succeeded. */
    public static void main(String[] arguments) throws IOException {
        System.exit(run());
    }

    /** The sum of the exit codes. */
    static int run() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread acceptor = new Thread(() -> accept(server));
            acceptor.setDaemon(true);
            acceptor.start();
            String uri = "redis://127.0.0.1:" + server.getLocalPort();
            int sum = 0;
            for (List<String> line :
                    List.of(List.of("run", "--redis", uri, "rehearsal", "--", "true"), List.of("ls", "--redis", uri)))
                sum += Main.commandLine(line.toArray(String[]::new)).execute(line.toArray(String[]::new));
            return sum;
        }
    }

    private static void accept(ServerSocket server) {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                Thread thread = new Thread(() -> serve(client));
                thread.setDaemon(true);
                thread.start();
            } catch (IOException e) {
                return;
            }
        }
    }

    private static void serve(Socket client) {
        try (client;
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
                Writer out = new OutputStreamWriter(client.getOutputStream(), StandardCharsets.UTF_8)) {
            for (String head = in.readLine(); head != null; head = in.readLine()) {
                List<String> command = new ArrayList<>();
                for (int parts = Integer.parseInt(head.substring(1)); parts > 0; parts--) {
                    // Characters for bytes: all words are ASCII.
                    char[] word = new char[Integer.parseInt(in.readLine().substring(1))];
                    for (int i = 0; i < word.length; i++) word[i] = (char) in.read();
                    in.readLine();
                    command.add(new String(word));
                }
                out.write(answer(command));
                out.flush();
            }
        } catch (IOException e) {
            // The client has gone.
        }
    }

    private static String answer(List<String> command) {
        String last = command.get(command.size() - 1);
        return switch (command.get(0)) {
            case "HELLO" ->
                "*6\r\n" + bulk("version") + bulk("7.2.0") + bulk("proto") + ":2\r\n" + bulk("mode")
                        + bulk("standalone");
            case "SUBSCRIBE", "UNSUBSCRIBE" ->
                "*3\r\n" + bulk(command.get(0).toLowerCase(Locale.ROOT)) + bulk(last) + ":1\r\n";
            case "EVAL", "EVALSHA" -> ofScript(Integer.parseInt(command.get(2)), command, last);
            default -> "+OK\r\n";
        };
    }

    /** As message_echo.lua, names_scan.lua, share_inspect.lua, lock_leave.lua and lock_acquire.lua answer; the last argument is the number of the request. */
    private static String ofScript(int keys, List<String> words, String request) {
        if (request.startsWith("echo ")) return array("1", "0", request);
        if (keys == 0) return array("0", request);
        if (words.get(3 + keys).matches("\\d+")) return array("1", "", "", "0", "1", request);
        return words.size() - 3 - keys == 2 ? bulk("1 " + request) : array("1", "1", request);
    }

    private static String array(String... parts) {
        return "*" + parts.length + "\r\n"
                + List.of(parts).stream().map(Rehearsal::bulk).collect(Collectors.joining());
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }
}
