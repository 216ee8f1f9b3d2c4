package dev.holdfast.examples.check.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.examples.check.judge.Comparison;
import dev.holdfast.examples.check.judge.Judge;
import dev.holdfast.examples.check.judge.Told;
import dev.holdfast.examples.demo.run.Chromium;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PageTest {

    private static final String HOLDS = """
            100 1.1 asks holdfast/a 0
            101 1.1 gets holdfast/a 10
            102 1.1 holds holdfast/a 10
            400 1.1 holds holdfast/a 10
            500 run breaks kill 1 <script>alert(1)</script>&{{verdict}}
            500 run omits clock 0 <b>"none"</b>
            900 run ends - 0
            """;

    private static String page() {
        History history = Told.history(SetUp.SINGLE, HOLDS + HOLDS.replace("holdfast/", "plain-del/"));
        return Page.of(history, Judge.judge(history).with(Comparison.of(history)));
    }

    @Test
    void textStaysText() {
        assertThat(page())
                .contains(
                        "&lt;script&gt;alert(1)&lt;/script&gt;&amp;{{verdict}}", "&lt;b&gt;&quot;none&quot;&lt;/b&gt;")
                .doesNotContain("<script", "<b>\"none");
    }

    @Test
    void theRestartThatExplainsThePlainLocksOverlapsIsNotFoldedAway() {
        String overlap = """
                100 1.1 asks plain/a 0
                101 1.1 gets plain/a 0
                300 2.1 asks plain/a 0
                301 2.1 gets plain/a 0
                302 2.1 leaves plain/a 0
                400 1.1 leaves plain/a 0
                """;
        String explanation = "when the server restarted without its data";
        assertThat(mild(overlap + "200 run breaks restart 0")).containsSubsequence(explanation, "<details>");
        assertThat(mild(overlap + "350 run breaks restart 0")).doesNotContain(explanation);
    }

    private static String mild(String lines) {
        return new MildTable(Comparison.of(Told.history(SetUp.SINGLE, lines))).html();
    }

    @Test
    void needsNothingElse() {
        assertThat(page()).doesNotContainPattern("(?i)\\b(src|href)=|url\\(|@import|https?:");
    }

    /** Every guarantee is either checked or named as one of which nothing is said. */
    @Test
    void saysWhichGuaranteesItIsAbout() throws IOException {
        Path page = Path.of("../../docs/reference/guarantees.md");
        String features = Files.readString(page).split("\n## Locks\n", 2)[1];
        List<String> promised = features.lines()
                .filter(line -> line.startsWith("##"))
                .map(line -> line.replaceFirst("#+ ", ""))
                .toList();
        List<String> named = Stream.concat(
                        Stream.of(Check.values()).map(Check::guarantee),
                        Stream.concat(Stream.of(MildTable.GUARANTEE), Page.SILENT.stream()))
                .toList();
        assertThat(named).containsExactlyInAnyOrderElementsOf(promised);
    }

    /** In a real browser, skipped where there is none. */
    @Test
    @Tag("demo")
    void isFitForEveryone(@TempDir Path folder) throws IOException {
        Path page = Files.writeString(folder.resolve("report.html"), page());
        try (Chromium browser = Chromium.start(folder.resolve("profile"))) {
            browser.open(page.toUri().toString());
            for (String scheme : List.of("light", "dark")) {
                browser.scheme(scheme);
                browser.assertLegible();
                browser.assertFits(1280);
                browser.assertFits(360);
            }
            browser.assertNothingWentWrong();
        }
    }
}
