package dev.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The examples of docs/features/testing.md compile, run, and do what the page says. */
@Tag("long")
class TestingPageTest {

    private static final String PAGE = "features/testing.md";
    private static final Pattern MESSAGE =
            Pattern.compile("^The schedule with seed .*?(?=^```)", Pattern.DOTALL | Pattern.MULTILINE);

    @TempDir
    Path classes;

    @Test
    void itsExamplesDoWhatItSays() throws Exception {
        String page = PrintedCode.page(PAGE);
        String[] types = {"Report", "ReportTest", "Shelf", "ShelfTest", "Account", "AccountTest"};
        // The starter's SetupRecipesTest runs the one other block, which needs Spring.
        assertThat(page.lines().filter("```java"::equals)).hasSize(types.length + 1);

        TestExecutionSummary summary = run(page, types);

        assertThat(summary.getTestsFoundCount()).isEqualTo(7);
        Matcher message = MESSAGE.matcher(page);
        assertThat(message.find()).isTrue();
        assertThat(summary.getFailures()).singleElement().satisfies(race -> {
            assertThat(race.getTestIdentifier().getDisplayName()).isEqualTo("sellsAnItemOnce()");
            assertThat(race.getException().getMessage())
                    .contains(message.group().split("  \\.\\.\\.\n"));
        });
    }

    @Test
    void theSearchPassesOnceTheCheckIsUnderTheLock() throws Exception {
        String check = "if (items == 0) return;";
        String lock = "holdfast.lock(\"shelf\").acquire()) {";
        String fixed = PrintedCode.page(PAGE).replace(check, "").replace(lock, lock + check);

        assertThat(run(fixed, "Shelf", "ShelfTest").getTestsSucceededCount()).isEqualTo(1);
    }

    @Test
    void thePausedSearchFailsWithoutTheFenceAndPrintsOptionsThatReplayIt() throws Exception {
        String unfenced = PrintedCode.page(PAGE).replace("if (fence != token) return false;", "");
        String found = failureOfAccountTest(unfenced);
        Matcher hint = Pattern.compile(", or (RaceOptions.*withSeed.*)").matcher(found);
        assertThat(hint.find()).as(found).isTrue();

        String options = "RaceOptions.defaults().withPause(Duration.ofMinutes(1))";
        assertThat(unfenced).contains(options);
        assertThat(failureOfAccountTest(unfenced.replace(options, hint.group(1))))
                .isEqualTo(found);
    }

    private String failureOfAccountTest(String page) throws IOException, ClassNotFoundException {
        TestExecutionSummary summary = run(page, "Account", "AccountTest");
        assertThat(summary.getFailures()).hasSize(1);
        return summary.getFailures().get(0).getException().getMessage();
    }

    private TestExecutionSummary run(String page, String... types) throws IOException, ClassNotFoundException {
        try (URLClassLoader loader = PrintedCode.compile(page, classes, types)) {
            LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
            for (String type : types) request.selectors(selectClass(loader.loadClass(type)));
            SummaryGeneratingListener summary = new SummaryGeneratingListener();
            LauncherFactory.create().execute(request.build(), summary);
            return summary.getSummary();
        }
    }
}
