package dev.holdfast.bench.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.bench.report.Figures.CurveFigures;
import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.rig.LocalRedis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class FleetTest {

    @Test
    void commandsInsideScriptsAreNotCounted() {
        try (Deployment deployment = Deployment.single()) {
            LocalRedis server = deployment.processes().get(0);
            double before = deployment.totals().get(Metric.COMMAND_RATE);
            server.command("EVAL", "redis.call('SET', 'k', 'v') return redis.call('PUBLISH', 'c', 'm')", "0");
            server.command("PING");
            assertThat(deployment.totals().get(Metric.COMMAND_RATE) - before)
                    .as("EVAL, PING, and the INFO of the first reading")
                    .isEqualTo(3);
        }
    }

    @Tag("demo")
    @ParameterizedTest
    @MethodSource("dev.holdfast.bench.trial.Fleet#all")
    void allLibrariesConnectOnEveryTopology(Fleet fleet) throws Exception {
        List<CurveFigures> curves = new ArrayList<>();
        fleet.measure(List.of(10), Duration.ofMillis(50), curves::add);
        assertThat(curves.stream().map(CurveFigures::id).distinct()).containsExactlyElementsOf(fleet.ids());
        assertThat(curves)
                .allSatisfy(curve -> assertThat(curve.points().get(10))
                        .containsOnlyKeys(fleet.turns().stream()
                                .flatMap(List::stream)
                                .map(Subject::title)
                                .toList())
                        .allSatisfy((library, cost) ->
                                assertThat(cost.get(Metric.CONNECTIONS)).isPositive()));
    }
}
