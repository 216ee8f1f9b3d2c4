package dev.holdfast.cli.doctor;

import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.connection.CommandConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Compares the rights of a user with the lines of the page on security, which is part of the program. The server is
 * asked by {@code ACL DRYRUN}, which executes nothing.
 */
final class Rights {

    private static final String LINE = "ACL SETUSER app ";
    private static final List<String> FEATURES = List.of("every client", "locks", "counters");

    /** No command that is asked for has more arguments that must be there. */
    private static final int MOST_ARGUMENTS = 5;

    private final CommandConnection server;
    private final String user;

    Rights(CommandConnection server, String user) {
        this.server = server;
        this.user = user;
    }

    /** What is missing, by the feature that needs it, as rules of an ACL. */
    Map<String, List<String>> missing() {
        Map<String, List<String>> missing = new LinkedHashMap<>();
        documented().forEach((feature, rules) -> {
            List<String> refused = rules.stream().filter(this::isMissing).toList();
            if (!refused.isEmpty()) missing.put(feature, refused);
        });
        return missing;
    }

    private boolean isMissing(String rule) {
        String subject = rule.substring(1).replace("*", "doctor");
        return switch (rule.charAt(0)) {
            case '+' -> refuses("'" + subject + "'", List.of(subject.split("\\|", -1)));
            case '~' -> refuses("access", List.of("DEL", subject)) || refuses("access", List.of("GET", subject));
            case '&' -> refuses("channel", List.of("SUBSCRIBE", subject));
            default -> false;
        };
    }

    /**
     * Whether the server would refuse the command, for a reason that contains this text: a right to a key may be missing
     * without the one to the command, and the other way round.
     */
    private boolean refuses(String reason, List<String> command) {
        List<String> words = new ArrayList<>(List.of("ACL", "DRYRUN", user));
        words.addAll(command);
        for (int i = command.size(); i <= MOST_ARGUMENTS; i++) {
            String answer;
            try {
                answer = String.join(" ", Futures.join(server.command(words)));
            } catch (HoldfastException e) {
                answer = String.valueOf(e.getMessage());
            }
            if (!answer.contains("wrong number of arguments")) {
                boolean refused = answer.contains("permission");
                boolean aboutKey =
                        answer.contains("access the") || answer.contains("keys") || answer.contains("channel");
                return refused && (reason.startsWith("'") ? !aboutKey : aboutKey);
            }
            // A number is the right argument wherever one is needed, such as after the script of EVAL.
            words.add("0");
        }
        return false;
    }

    private static Map<String, List<String>> documented() {
        Map<String, List<String>> rules = new LinkedHashMap<>();
        String feature = "";
        for (String line : page().lines().toList()) {
            if (line.startsWith("# ")) feature = line.substring(2);
            if (line.startsWith(LINE) && FEATURES.contains(feature)) {
                List<String> words =
                        new ArrayList<>(List.of(line.substring(LINE.length()).split(" ", -1)));
                words.removeIf(word -> "+~&".indexOf(word.charAt(0)) < 0);
                rules.put(feature, Collections.unmodifiableList(words));
            }
        }
        return rules;
    }

    private static String page() {
        try (InputStream in = Objects.requireNonNull(Rights.class.getResourceAsStream("security.md"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
