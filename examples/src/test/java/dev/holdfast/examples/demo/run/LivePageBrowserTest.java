package dev.holdfast.examples.demo.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.common.Page;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.demo.Demo;
import dev.holdfast.examples.demo.orders.OrderFile;
import dev.holdfast.examples.demo.run.LiveState.Stretch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Opens the page in a real browser during a real run. Skipped where there is no Chromium with its driver. */
@Timeout(240)
final class LivePageBrowserTest {

    @TempDir
    Path profile;

    @Test
    void showsHoldsThatOverlap() throws Exception {
        try (Chromium browser = Chromium.start(profile)) {
            browser.width(1280);
            showsWhatMustNotBe(browser);
            showsAPausedHolderOnAPhone(browser);
            browser.assertNothingWentWrong();
        }
    }

    @Test
    @Tag("demo")
    void showsTheRunAndPassesOnWhatIsPressed() throws Exception {
        Settings settings =
                new Settings(Servers::start, 3, 3, 300, 2_000, 200, false, false, false, OrderFile.sample());
        try (Chromium browser = Chromium.start(profile);
                Page page = Page.open("127.0.0.1", 0, Demo.class, LiveState.SERIES);
                Run run = Run.prepare(settings)) {
            run.expose(page);
            browser.width(1280);
            browser.open(page.url());
            CompletableFuture<LiveState> running = start(run, page);
            showsWhoHoldsAndWhoWaits(browser);
            buttonsAskFirst(browser);
            pausesAndResumes(browser);
            kills(browser);
            isFitForEveryone(browser);
            run.cutShort();
            assertThat(running.get().passed()).isTrue();
            showsTheVerdict(browser);
            browser.assertNothingWentWrong();
        }
    }

    /** Two that hold the same lock at the same time; and a name that is no text. */
    private static void showsWhatMustNotBe(Chromium browser) throws IOException {
        try (Page page = Page.open("127.0.0.1", 0, Demo.class, LiveState.SERIES)) {
            String account = "<img src=x>";
            Stretch one = new Stretch(account, 1, 1, 1.0, 1.2, "released", null);
            Stretch two = new Stretch(account, 2, 1, 1.1, 1.3, "lost", null);
            Stretch three = new Stretch(account, 1, 2, 1.3, 1.4, "released", null);
            page.publish(state(account, one, two, three));
            browser.open(page.url());
            browser.click("#strip-table summary");
            browser.awaitTruth("document.getElementById('overlaps').textContent === '1 overlapping holds'");
            browser.awaitTruth("[...document.querySelectorAll('#strip-table td')].map(cell => cell.textContent).join()"
                    + " === '<img src=x>,3,25 %,200.0,1,1,worker 1, thread 1'");
            assertThat(browser.run("return document.querySelectorAll('main img').length"))
                    .isEqualTo(0L);
        }
    }

    private static void showsAPausedHolderOnAPhone(Chromium browser) throws IOException {
        try (Page page = Page.open("127.0.0.1", 0, Demo.class, LiveState.SERIES)) {
            String account = "customer-account-0000004711";
            Stretch paused = new Stretch(account, 1, 1, 0.1, 1.3, "lost", 1.0);
            page.publish(state(account, paused, new Stretch(account, 2, 1, 1.1, 1.2, "released", null)));
            browser.open(page.url());
            browser.awaitTruth(
                    "document.getElementById('overlaps').textContent.startsWith('no overlap, apart from 1 ')");
            browser.awaitTruth("document.querySelector('#semaphore .chips').textContent === '1·2free←2·1'");
            browser.assertFits(360);
            browser.awaitTruth(
                    "[...document.querySelectorAll('td.lock')].map(name => name.scrollWidth <= name.clientWidth).join() === 'true'");
        }
    }

    private static LiveState state(String account, Stretch... holds) {
        LiveState.Arrivals arrivals = new LiveState.Arrivals(1, 0, 0, 0);
        LiveState.Totals totals = new LiveState.Totals(0, 0, 0, 0, 0, 0, arrivals, new LiveState.Waits(0, 0, 0, 0));
        LiveState.Thread thread = new LiveState.Thread(1, "holding", account, "460356931375128576", 1.4, 3);
        return new LiveState(
                "running",
                1.4,
                new LiveState.Facts(1, 1, 20, 2_000, "r", "o", List.of("all")),
                totals,
                List.of(new LiveState.Worker(1, 11, "running", totals, List.of(thread))),
                List.of(),
                List.of(new LiveState.Point(1, 2, arrivals, Collections.singletonList(null))),
                List.of(account),
                List.of(holds),
                List.of(),
                new LiveState.Semaphore(
                        "payments", 2, 7, List.of(new LiveState.Caller(1, 2)), List.of(new LiveState.Caller(2, 1))),
                List.of());
    }

    private static void showsWhoHoldsAndWhoWaits(Chromium browser) {
        browser.awaitTruth("document.querySelectorAll('.worker.running').length === 3");
        browser.awaitTruth("[...document.querySelectorAll('td.token')].some(cell => cell.textContent.length > 15)");
        browser.awaitTruth("document.querySelectorAll('#queues .chip').length > 1");
        browser.awaitTruth("document.querySelectorAll('#counters li').length === 9");
        browser.awaitTruth("Number(document.getElementById('strip').dataset.holds) > 20");
        for (String chart : new String[] {"throughput", "waits", "arrivals"}) {
            browser.awaitTruth("Number(document.getElementById('" + chart + "').dataset.points) > 2");
            browser.awaitTruth("document.querySelector('#" + chart + " canvas').width > 100");
            browser.awaitTruth("/[1-9]/.test(document.getElementById('" + chart + "-key').textContent)");
        }
        assertThat(browser.text("main")).doesNotContain("NaN", "undefined", "null");
        assertThat(browser.text("#overlaps")).isEqualTo("no overlap");
        browser.awaitTruth("document.querySelector('#semaphore .holder') !== null");
    }

    private static void buttonsAskFirst(Chromium browser) {
        browser.click("[aria-label='Kill worker 1']");
        browser.awaitTruth("document.getElementById('ask').open");
        browser.awaitTruth("document.activeElement.id === 'ask-no'");
        browser.assertLegible();
        browser.click("#ask-no");
        browser.awaitTruth("!document.getElementById('ask').open");
        browser.awaitTruth("document.activeElement.getAttribute('aria-label') === 'Kill worker 1'");
        browser.keys(Keys.ENTER);
        browser.awaitTruth("document.getElementById('ask').open");
        browser.keys(Keys.ESCAPE);
        browser.awaitTruth("!document.getElementById('ask').open");
        assertThat(browser.text("#said")).doesNotContain("worker 1");
    }

    private static void press(Chromium browser, String button) {
        browser.click("[aria-label='" + button + "']");
        browser.awaitTruth("document.getElementById('ask-title').textContent === '" + button + "?'");
        browser.click("#ask-yes");
    }

    private static void pausesAndResumes(Chromium browser) {
        press(browser, "Pause worker 2");
        browser.awaitTruth("document.querySelector('.worker.w2.paused') !== null");
        browser.awaitTruth("document.getElementById('said').textContent.startsWith('worker 2 paused manually')");
        browser.awaitTruth("document.getElementById('strip').dataset.marks.includes('pause')");
        browser.awaitTruth("document.activeElement.getAttribute('aria-label') === 'Resume worker 2'");
        press(browser, "Resume worker 2");
        browser.awaitTruth("document.querySelector('.worker.w2.running') !== null");
        browser.awaitTruth("document.getElementById('strip').dataset.marks.includes('resume')");
    }

    private static void kills(Chromium browser) {
        press(browser, "Kill worker 3");
        browser.awaitTruth("document.querySelector('.worker.w3.killed') !== null");
        browser.awaitTruth("document.getElementById('events').textContent.includes('killed manually')");
        browser.awaitTruth("document.getElementById('strip').dataset.marks.includes('kill')");
        browser.awaitTruth("document.querySelectorAll('.worker.w3 [aria-disabled=true]').length === 2");
    }

    private static void isFitForEveryone(Chromium browser) {
        for (String table : new String[] {"strip", "waits", "throughput", "arrivals"}) {
            browser.click("#" + table + "-table summary");
            browser.awaitTruth("document.querySelectorAll('#" + table + "-table tbody tr').length > 2");
        }
        browser.run("document.getElementById('group').value = '1';"
                + "document.getElementById('group').dispatchEvent(new Event('change'))");
        browser.assertNamed();
        for (String scheme : new String[] {"light", "dark"}) {
            browser.scheme(scheme);
            browser.assertLegible();
            browser.assertFits(1280);
            browser.assertFits(390);
        }
        browser.awaitTruth("getComputedStyle(document.getElementById('done')).transitionDuration === '0s'");
        browser.scheme("light");
        browser.width(1280);
    }

    private static void showsTheVerdict(Chromium browser) {
        browser.awaitTruth("document.querySelector('#verdict.passed') !== null");
        assertThat(browser.text("#checks"))
                .contains("ledger exact", "no overlap", "semaphore limit kept", "manual faults");
        assertThat(browser.text("#phase")).contains("all checks passed");
        browser.assertLegible();
    }

    /**
     * {@code -Dholdfast.screenshots=DIRECTORY} makes {@code demo-light.png} for the documentation. The README's
     * {@code demo-timeline.png} is a crop of it: the timeline and the two charts below.
     */
    @Test
    @EnabledIfSystemProperty(named = "holdfast.screenshots", matches = ".+")
    void picturesForTheDocumentation() throws Exception {
        Path directory = Files.createDirectories(Path.of(System.getProperty("holdfast.screenshots")));
        Settings settings = new Settings(Servers::start, 3, 4, 24, 2_000, 200, true, true, false, OrderFile.sample());
        try (Chromium browser = Chromium.start(profile);
                Page page = Page.open("127.0.0.1", 0, Demo.class, LiveState.SERIES);
                Run run = Run.prepare(settings)) {
            run.expose(page);
            browser.width(1280);
            browser.scheme("light");
            browser.open(page.url());
            CompletableFuture<LiveState> running = start(run, page);
            browser.awaitTruth("document.querySelector('#phase.running') !== null");
            browser.awaitTruth("document.getElementById('events').textContent.includes('killed')");
            browser.run("document.getElementById('window').value = '10';"
                    + "document.getElementById('window').dispatchEvent(new Event('change'))");
            browser.awaitTruth("Number(document.getElementById('waits').dataset.points) >= 31");
            browser.picture(directory.resolve("demo-light.png"));
            running.get();
        }
    }

    /** Returns when the workers have started, for which the run allows more time than the browser's waits do. */
    private static CompletableFuture<LiveState> start(Run run, Page page) throws Exception {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<LiveState> running = CompletableFuture.supplyAsync(() -> {
            try {
                return run.execute(state -> {
                    page.publish(state);
                    if (state.phase().equals("running")) started.complete(null);
                });
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        });
        CompletableFuture.anyOf(started, running).get();
        return running;
    }
}
