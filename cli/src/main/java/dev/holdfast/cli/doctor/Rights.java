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
    private static final String CLUSTER = "if it is a cluster";
    private static final List<String> FEATURES = List.of("every client", "locks", "counters", CLUSTER);

    /** The permissions without which locks and counters still work, and what is lost. */
    private static final Map<String, String> OPTIONAL = Map.of(
            "+info",
            "the grace period is off, so holders cannot reclaim their locks after a failover, and evictions go"
                    + " undetected. Quorums and regional counters need it",
            "+cluster|info",
            "a shard's grace period may begin only at a client's next call, and not as soon as the cluster is up");

    /** No command that is asked for has more arguments that must be there. */
    private static final int MOST_ARGUMENTS = 5;

    private final CommandConnection server;
    private final String user;
    private final String keyPrefix;

    /** The key prefix is the namespace and a colon, or empty. It also applies to channels. */
    Rights(CommandConnection server, String user, String keyPrefix) {
        this.keyPrefix = keyPrefix;
        this.server = server;
        this.user = user;
    }

    /** A problem for each feature that lacks permissions, and a note for each optional permission that is missing. */
    List<Finding> check(boolean isCluster) {
        List<Finding> findings = new ArrayList<>();
        List<Finding> notes = new ArrayList<>();
        documented().forEach((feature, rules) -> {
            if (feature.equals(CLUSTER) && !isCluster) return;
            List<String> required = new ArrayList<>();
            for (String rule : rules.stream()
                    .map(this::inNamespace)
                    .filter(this::isMissing)
                    .toList()) {
                String loss = OPTIONAL.get(rule);
                if (loss == null) required.add(rule);
                else notes.add(Finding.note("rights", user + " lacks " + rule + ": " + loss, grant(List.of(rule))));
            }
            if (!required.isEmpty())
                findings.add(Finding.problem(
                        "rights",
                        user + " lacks ACL permissions for " + (feature.equals(CLUSTER) ? "a cluster" : feature),
                        grant(required)));
        });
        if (findings.isEmpty())
            findings.add(Finding.ok("rights", user + " has the ACL permissions for locks and counters"));
        findings.addAll(notes);
        return findings;
    }

    private String inNamespace(String rule) {
        return rule.startsWith("+") ? rule : rule.charAt(0) + keyPrefix + rule.substring(1);
    }

    private String grant(List<String> rules) {
        return "ACL SETUSER " + user + " " + String.join(" ", rules);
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
