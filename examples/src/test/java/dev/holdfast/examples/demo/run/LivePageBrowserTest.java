package dev.holdfast.examples.demo.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.common.Page;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.demo.Demo;
import dev.holdfast.examples.demo.orders.OrderFile;
import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.examples.demo.worker.FromWorker.Lost;
import dev.holdfast.examples.demo.worker.FromWorker.PermitAcquired;
import dev.holdfast.examples.demo.worker.FromWorker.PermitReleased;
import dev.holdfast.examples.demo.worker.FromWorker.PermitRequested;
import dev.holdfast.examples.demo.worker.FromWorker.Waiting;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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

    private static final long SECOND = 1_000_000_000;
    private static final long TOKEN = 460356931375128576L;
    private static final String LONG = "customer-account-0000004711";
    private static final String MARKUP = "</script><img src=x>";

    @TempDir
    Path profile;

    @TempDir
    Path folder;

    @Test
    void showsWhatTheWorkersReport() throws Exception {
        LiveState.Facts facts = new LiveState.Facts(2, 4, 20, 2_000, "r", "o", LONG.length(), LiveState.GROUPS);
        RunState runState = new RunState(facts, List.of("A"), _ -> {});
        try (Chromium browser = Chromium.start(profile);
                Page page = Page.open("127.0.0.1", 0, Demo.class, LiveState.SERIES)) {
            runState.started(1, 11);
            runState.started(2, 22);
            runState.begins();
            Runnable show = () -> page.publish(runState.state("running", List.of(), List.of()));
            browser.width(1280);
            browser.open(page.url());
            aPausedHolderExpires(browser, runState, show);
            noPermitIsCalledFreeWhileAThreadWaits(browser, runState, show);
            namesAndDurationsFit(browser);
            listsEveryFaultAndSaysWhatItOmits(browser, runState, show);
            freezeCanBeUndoneWithoutANewState(browser, show);
            page.save(folder.resolve("saved.html"));
            browser.open(folder.resolve("saved.html").toUri().toString());
            browser.awaitTruth("document.getElementById('queues').textContent.includes('" + MARKUP + "')");
            assertThat(browser.run("return document.querySelectorAll('main img').length"))
                    .isEqualTo(0L);
            browser.assertNothingWentWrong();
        }
    }

    /** Worker 1 got three locks and a permit 13 s ago, and was paused. Worker 2 has taken over. */
    private static void aPausedHolderExpires(Chromium browser, RunState runState, Runnable show) {
        long now = TimeSource.system().nanos();
        long then = now - 13 * SECOND;
        List<String> accounts = List.of(MARKUP, LONG, "B");
        for (int thread = 1; thread <= 3; thread++) {
            String account = accounts.get(thread - 1);
            runState.received(1, new Holding(thread, "O", account, TOKEN, then, then + 2 * SECOND, 0, "FRESH"));
        }
        runState.received(1, new PermitAcquired(4, then, then, then + 2 * SECOND));
        runState.mark(1, "paused", "pause", "worker 1 paused", null);
        runState.received(2, new Holding(1, "O", MARKUP, TOKEN + 1, now, now + 2 * SECOND, 0, "POLL"));
        runState.received(2, new Waiting(2, "O", MARKUP, now));
        runState.received(2, new PermitAcquired(3, now, now, now + 2 * SECOND));
        runState.received(2, new Waiting(4, "O", "A", now));
        show.run();
        browser.awaitTruth("document.querySelectorAll('.worker.w1 tr.expired').length === 4");
        assertThat(texts(browser, "#semaphore .chips")).containsExactly("1·4 expired2·3free←");
        assertThat(texts(browser, "#queues .chips")).containsExactly("2·1←2·2", "grant pending←2·4");
        assertThat(browser.text("#overlaps")).doesNotContain("no overlap");
        assertThat((String) browser.run("return document.getElementById('strip').ariaLabel"))
                .contains(accounts);
        browser.click("#strip-table summary");
        browser.awaitTruth("document.querySelectorAll('#strip-table tbody tr').length === 4");
        assertThat(browser.run("return [...document.querySelectorAll('#strip-table tbody tr')]"
                        + ".filter(({ cells }) => Math.round(cells[3].textContent - cells[2].textContent) === 2"
                        + " && cells[4].textContent - cells[3].textContent > 10).length"))
                .as("bars that end with their leases, and go on as thin ones")
                .isEqualTo(3L);
        browser.assertLegible();
    }

    /** The server may have granted it to a paused thread, which cannot report that. */
    private static void noPermitIsCalledFreeWhileAThreadWaits(Chromium browser, RunState runState, Runnable show) {
        long now = TimeSource.system().nanos();
        runState.received(2, new PermitReleased(3, now, true));
        runState.received(2, new PermitRequested(3, now));
        show.run();
        browser.awaitTruth("document.querySelector('#semaphore .holder') === null");
        assertThat(browser.text("#semaphore .chips")).contains("grant pending").doesNotContain("free");
    }

    private static void namesAndDurationsFit(Chromium browser) {
        for (int width : List.of(360, 1280)) {
            browser.assertFits(width);
            browser.awaitTruth(
                    "[...document.querySelectorAll('.worker td')].every(td => td.scrollWidth <= td.clientWidth)");
            browser.awaitTruth(
                    "new Set([...document.querySelectorAll('.worker tbody tr')].map(tr => tr.offsetHeight)).size === 1");
        }
        assertThat(browser.text(".worker.w1 td.for")).matches("\\d\\d\\.\\d s");
    }

    private static void listsEveryFaultAndSaysWhatItOmits(Chromium browser, RunState runState, Runnable show) {
        runState.note("kill", "the first kill");
        for (int pause = 0; pause < 7; pause++) {
            runState.note("pause", "paused");
            runState.note("resume", "resumed");
            for (int thread = 0; thread < 8; thread++) runState.received(1, new Lost("A", "EXPIRED"));
        }
        show.run();
        browser.awaitTruth("document.querySelectorAll('#events .resume').length === 7");
        assertThat(texts(browser, "#events .kill")).containsExactly("the first kill");
        assertThat(texts(browser, "#events .loss")).hasSize(20);
        assertThat(browser.text("#omitted")).startsWith("Omitted: 36 earlier lost leases.");
    }

    private static void freezeCanBeUndoneWithoutANewState(Chromium browser, Runnable show) {
        String now = "document.getElementById('strip').dataset.now";
        browser.click("#still");
        Object frozen = browser.run("document.getElementById('phase').textContent = ''; return " + now);
        show.run();
        browser.awaitTruth("document.getElementById('phase').textContent !== ''");
        assertThat(browser.run("return " + now)).isEqualTo(frozen);
        browser.click("#still");
        browser.awaitTruth(now + " > " + frozen);
    }

    private static List<String> texts(Chromium browser, String selector) {
        Object texts = browser.run("return [...document.querySelectorAll('" + selector + "')].map(e => e.textContent)");
        return ((List<?>) texts)
                .stream().map(text -> text.toString().replace('\u202f', ' ')).toList();
    }

    @Test
    @Tag("demo")
    void aTabOutlivesCtrlCAndThenShowsTheNextRunAsTheTerminalDoes() throws Exception {
        int port = Ports.free();
        String url = "http://127.0.0.1:" + port + '/';
        try (Chromium browser = Chromium.start(profile)) {
            try (DemoProcess demo = DemoProcess.start(folder, "--port=" + port, "--seconds=600")) {
                browser.open(url);
                browser.awaitTruth("document.querySelector('#phase.running') !== null");
                aWorkerIsKilledFromAShell(browser);
                ctrlCStopsTheRun(browser, demo);
            }
            try (DemoProcess demo =
                    DemoProcess.start(folder, "--port=" + port, "--workers=2", "--seconds=12", "--pause")) {
                browser.awaitTruth("document.querySelectorAll('.worker').length === 2");
                browser.awaitTruth("document.querySelector('#phase.running') !== null");
                assertThat(browser.text("body")).doesNotContain("stopped", "died");
                assertThat(
                                browser.run(
                                        "return fetch('/workers/9/kill', { method: 'POST', headers: { 'X-Holdfast-Token':"
                                                + " document.querySelector('[name=holdfast-token]').content } }).then(answer => answer.status)"))
                        .as("the new run takes the tab's token, and refuses only because it has no such worker")
                        .isEqualTo(409L);
                browser.awaitTruth("document.querySelector('#events .resume') !== null");
                List<String> second = new ArrayList<>();
                browser.inNewTab(url, () -> second.addAll(result(browser)));
                assertThat(demo.awaitExit()).as(demo.printed()).isZero();
                assertThat(result(browser)).isEqualTo(second);
                showsWhatTheTerminalPrinted(browser, demo);
                browser.open(Path.of(demo.printed("final page: (.+)")).toUri().toString());
                assertThat(result(browser)).isEqualTo(second);
            }
        }
    }

    private static void aWorkerIsKilledFromAShell(Chromium browser) {
        long pid = Long.parseLong(browser.text(".worker.w3 h3 span").replace("pid ", ""));
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
        browser.awaitTruth("document.querySelector('.worker.w3.dead') !== null");
        assertThat(browser.text("#events")).contains("worker 3 (pid " + pid + ") died: exit code 137");
        browser.awaitTruth("document.getElementById('strip').dataset.marks.includes('kill')");
    }

    private static void ctrlCStopsTheRun(Chromium browser, DemoProcess demo) throws Exception {
        demo.ctrlC();
        demo.awaitExit();
        browser.awaitTruth("document.querySelector('#phase.stopped') !== null");
        assertThat(texts(browser, ".worker .state")).doesNotContain("running", "done");
        assertThat(texts(browser, "tr.holding, tr.waiting, .chip.holder")).isEmpty();
        assertThat(texts(browser, "#counters li")).containsExactly("no final values: the run was stopped");
        assertThat(demo.printed())
                .contains("3 (dead)", "final page: ")
                .endsWith("The run was stopped, so nothing was checked.\n")
                .doesNotContain("Exception", "\tat ", "demo: ");
    }

    private static List<String> result(Chromium browser) {
        browser.awaitTruth("document.querySelector('#verdict.passed') !== null");
        return texts(browser, "section");
    }

    private static void showsWhatTheTerminalPrinted(Chromium browser, DemoProcess demo) throws IOException {
        assertThat(texts(browser, "#overlaps"))
                .containsExactly("no unexplained overlap: " + demo.printed("no unexplained overlap +(.+)"));
        assertThat(texts(browser, "#rate")).containsExactly(demo.printed("; ([\\d ]+) orders per second"));
        List<String> all = List.of(demo.printed("\\n  all +(.+)").split(" {2,}", -1));
        assertThat(texts(browser, "#holds, #p50, #p99, #handed, #losses, #refused"))
                .containsExactly(all.get(2) + "ms", all.get(3) + "ms", all.get(1), all.get(5), all.get(7), all.get(8));
        assertThat(demo.printed()).contains(texts(browser, "#events li:not(:has(.info)) > *"));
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
                .contains("ledger exact", " overlap", "semaphore limit kept", "manual faults");
        assertThat(browser.text("#phase")).contains("all checks passed");
        browser.assertLegible();
    }

    /** {@code -Dholdfast.screenshots=DIRECTORY} makes the pictures of the documentation. */
    @Test
    @EnabledIfSystemProperty(named = "holdfast.screenshots", matches = ".+")
    void picturesForTheDocumentation() throws Exception {
        Path directory = Files.createDirectories(Path.of(System.getProperty("holdfast.screenshots")));
        Settings settings = new Settings(Servers::start, 3, 4, 20, 2_000, 200, true, true, false, OrderFile.sample());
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
            browser.awaitTruth("Number(document.getElementById('waits').dataset.points) >= 29");
            browser.click("#still");
            running.get();
            browser.awaitTruth("document.querySelector('#verdict.passed') !== null");
            browser.run("document.activeElement.blur()");
            browser.picture(directory.resolve("demo-light.png"));
            browser.picture(directory.resolve("demo-timeline.png"), "section:has(#strip)", "section:has(#waits)");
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
