package dev.holdfast.examples.demo.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The alert rules before Prometheus runs them. Skipped in part where there is no promtool. */
@Tag("long")
final class AlertsTest {

    private static final Pattern NAME = Pattern.compile("- alert: (\\w+)");
    private static final Pattern RUNBOOK = Pattern.compile("runbook: docs/operate/troubleshooting\\.md#(\\w+)");
    private static final String PAGE = "../operate/troubleshooting.md";

    private static List<String> found(Pattern pattern, String file) throws IOException {
        return pattern.matcher(Files.readString(Dashboard.DIRECTORY.resolve(file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void everyAlertHasItsSectionInTheRunbook() throws IOException {
        List<String> alerts = found(NAME, "alerts.yml");
        assertThat(alerts).hasSizeGreaterThanOrEqualTo(6).doesNotHaveDuplicates();
        assertThat(found(RUNBOOK, "alerts.yml"))
                .containsExactlyElementsOf(alerts.stream()
                        .map(alert -> alert.toLowerCase(Locale.ROOT))
                        .toList());
        List<String> sections = found(Pattern.compile("\n### (Holdfast\\w+)\n"), PAGE);
        assertThat(sections).containsExactlyInAnyOrderElementsOf(alerts);
        List<String> severities = found(Pattern.compile("severity: (\\w+)"), "alerts.yml");
        String runbook = Files.readString(Dashboard.DIRECTORY.resolve(PAGE));
        assertThat(runbook).contains("The first three are critical, the others warnings.");
        for (int i = 0; i < alerts.size(); i++)
            assertThat(severities.get(i))
                    .as(alerts.get(i))
                    .isEqualTo(sections.indexOf(alerts.get(i)) < 3 ? "critical" : "warning");
        assertThat(found(Pattern.compile("(summary|description): \\S"), "alerts.yml"))
                .hasSize(2 * alerts.size());
    }

    /** When each of them fires, and when it does not. */
    @ParameterizedTest
    @ValueSource(
            strings = {"check rules alerts.yml", "test rules alerts_test.yml", "check config compose/prometheus.yml"})
    @Timeout(180)
    void promtoolIsContent(String arguments) throws Exception {
        Promtool.isContent(Dashboard.DIRECTORY, arguments);
    }
}
