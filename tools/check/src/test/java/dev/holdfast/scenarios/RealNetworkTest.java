package dev.holdfast.scenarios;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.holdfast.scenarios.Runner.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** As {@link ScenariosTest}, on real TCP: the kernel retransmits, backs off and keeps closed sockets, which no proxy imitates. */
final class RealNetworkTest {

    private static final List<String> SUITE = List.of(
            "cut/giving-up/*/lock|semaphore",
            "cut/overwriting/*/counter",
            "moved-address/late-rival/*/lock|semaphore|grace-lock",
            "moved-address/late-rival/built-in/unprotected-lock",
            "sentinel-vanish/rarely-used/*/lock|semaphore|grace-lock",
            "sentinel-vanish/rarely-used/built-in/unprotected-lock",
            "firewall/idle/*/lock",
            "*/holding|waiting/*/lock|semaphore",
            "*/busy/*/lock|counter|exactly-once-counter");

    /** One event at a time, since a holder that is starved of CPU can miss the default pause. */
    @TestFactory
    @Tag("network")
    Stream<DynamicTest> holdfastSurvives() {
        Sandbox.requireSupport();
        String selection = System.getProperty("holdfast.scenarios", "*");
        Map<Event, List<Scenario>> byEvent = Scenario.matching(all(), List.of(selection.split(","))).stream()
                .collect(groupingBy(Scenario::event, TreeMap::new, toList()));
        List<Result> reported = new ArrayList<>();
        return byEvent.keySet().stream()
                .map(event -> dynamicTest(Scenario.label(event), () -> {
                    Path logs = Files.createDirectories(Report.NETWORK.file(Scenario.label(event)));
                    List<Result> results = Sandbox.run(event, byEvent.get(event), logs);
                    reported.addAll(results);
                    Report.NETWORK.write(reported);
                    ScenariosTest.assertPassed(results);
                    ScenariosTest.assertGrantsWereLost(results);
                }));
    }

    @Test
    void theManualShowsEveryEventAndOnlyToleratedHarm() throws IOException {
        ScenariosTest.assertManualShows(Report.NETWORK, all());
    }

    private static List<Scenario> all() {
        return Scenario.matching(
                Scenario.combinations()
                        .filter(each -> each.event().isOnRealNetwork())
                        .toList(),
                SUITE);
    }
}
