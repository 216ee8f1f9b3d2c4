package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.cli.text.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class GracePeriodOptionTest {

    private static Optional<Duration> value(String variable, String... arguments) {
        GracePeriodOption option = new GracePeriodOption();
        new CommandLine(option)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(arguments);
        return option.value(Map.of("HOLDFAST_GRACE_PERIOD", variable));
    }

    @Test
    void notSetDiffersFromZero() {
        assertThat(new GracePeriodOption().value(Map.of())).isEmpty();
        assertThat(value(" ")).isEmpty();
        assertThat(value("0")).contains(Duration.ZERO);
        assertThat(value("", "--grace-period", "0s")).contains(Duration.ZERO);
    }

    @Test
    void theOptionOverridesTheVariable() {
        assertThat(value("10")).contains(Duration.ofSeconds(10));
        assertThat(value("10s", "--grace-period=0")).contains(Duration.ZERO);
        assertThat(value("soon", "--grace-period=1m")).contains(Duration.ofMinutes(1));
    }

    @Test
    void iso8601IsAcceptedAsBySpringBoot() {
        for (String text : List.of("PT10S", " pt10s ", "+PT10S", "P0DT0H0M10.000S"))
            assertThat(value(text)).as(text).contains(Duration.ofSeconds(10));
        assertThat(value("PT0S")).contains(Duration.ZERO);
        assertThat(value("", "--grace-period=PT0.5S")).contains(Duration.ofMillis(500));
        assertThatThrownBy(() -> value("PT2M")).hasMessageStartingWith("HOLDFAST_GRACE_PERIOD must be at most 1m");
        for (String text : List.of("-PT10S", "PT-10S", "PT", "P1M", "PT1S1M", "PT9999999999999999S"))
            assertThatThrownBy(() -> value(text), text).hasMessageStartingWith("HOLDFAST_GRACE_PERIOD: a duration is");
    }

    @Test
    void anInvalidValueIsAUsageErrorThatNamesItsSource() {
        assertThatThrownBy(() -> value("soon")).hasMessageStartingWith("HOLDFAST_GRACE_PERIOD: a duration is");
        assertThatThrownBy(() -> value("10000")).hasMessageStartingWith("HOLDFAST_GRACE_PERIOD must be at most 1m");
        assertThatThrownBy(() -> value("", "--grace-period=61s"))
                .hasMessage("--grace-period must be at most 1m, but is 1m 01s")
                .isInstanceOfSatisfying(
                        Failure.class, failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.USAGE));
    }
}
