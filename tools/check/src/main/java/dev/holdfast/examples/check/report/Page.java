package dev.holdfast.examples.check.report;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.examples.check.judge.Disturbance;
import dev.holdfast.examples.check.judge.Finding;
import dev.holdfast.examples.check.judge.Gap;
import dev.holdfast.examples.check.judge.Judge.Judgement;
import dev.holdfast.examples.check.judge.Lane;
import dev.holdfast.examples.common.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The page that people pass on: one file without scripts, which needs nothing else. */
public final class Page {

    /** Sections of docs/reference/guarantees.md of which no run of this command says anything. */
    static final List<String> SILENT = List.of(
            "No abandoned acquisitions",
            "Retained and plain locks",
            "Semaphores",
            "Read/write locks",
            "Several locks at once",
            "Elections and scheduled jobs",
            "Latches and barriers",
            "Inspection and force release",
            "Stock, limits and ids",
            "Idempotency, event order, versions",
            "Serial tasks and sagas",
            "Deployments and shutdowns",
            "When Redis does not answer",
            "Security and names",
            "Clients and releases that work together");

    private final History history;
    private final Judgement judgement;

    private Page(History history, Judgement judgement) {
        this.history = history;
        this.judgement = judgement;
    }

    public static String of(History history, Judgement judgement) {
        Page page = new Page(history, judgement);
        Map<String, String> slots = new HashMap<>(Map.of(
                "style", resource("page.css"),
                "verdict", escape(Words.verdict(history, judgement)),
                "mark", judgement.verdict().name().toLowerCase(Locale.ROOT),
                "scene", escape(Words.scene(history)),
                "gap", escape(Words.gap(judgement)),
                "findings", page.findings(),
                "timeline", page.timeline(),
                "disturbances", page.disturbances(),
                "twins", page.twins(),
                "scope", page.scope()));
        slots.put(
                "mild", judgement.mild().map(mild -> new MildTable(mild).html()).orElse(""));
        String text = resource("page.html");
        // What is put in may contain the same braces, so each slot is filled from the page as it was.
        return Stream.of(text.split("\\{\\{|}}"))
                .map(part -> slots.getOrDefault(part, part))
                .collect(Collectors.joining());
    }

    private static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(Page.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IllegalStateException("unreadable: " + name, e);
        }
    }

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }

    private String findings() {
        return judgement.findings().stream().map(Page::finding).collect(Collectors.joining());
    }

    private static String finding(Finding finding) {
        String details = finding.details().stream()
                .map(detail -> "<li>" + escape(detail) + "</li>")
                .collect(Collectors.joining());
        return """
                <tr class="%s"><th scope="row">%s<small>%s</small></th><td class="verdict">%s</td><td>%s%s</td></tr>
                """.formatted(
                        finding.verdict().name().toLowerCase(Locale.ROOT),
                        escape(finding.check().title()),
                        escape(finding.check().promise()),
                        escape(finding.verdict().text()),
                        escape(finding.text()),
                        details.isEmpty() ? "" : "<ul>" + details + "</ul>");
    }

    private String timeline() {
        double end = Math.max(1, history.end());
        List<Disturbance> all = judgement.disturbances();
        String marks = IntStream.range(0, all.size())
                .mapToObj(i -> "<i style=\"left:%.2f%%;width:%.2f%%\">%d</i>"
                        .formatted(
                                100 * all.get(i).from() / end,
                                100 * (all.get(i).to() - all.get(i).from()) / end,
                                i + 1))
                .collect(Collectors.joining());
        String lanes = judgement.lanes().stream().map(Page::lane).collect(Collectors.joining());
        return "<h3>faults, numbered as below</h3><div class=\"marks\">" + marks + "</div>" + lanes
                + "<div class=\"axis\"><span>0 s</span><span>" + Text.seconds(history.end() / 2) + "</span><span>"
                + Text.seconds(history.end()) + "</span></div>";
    }

    private static String lane(Lane lane) {
        String bars = bars(lane.shares()) + "<g class=\"blocked\">" + bars(lane.blocked()) + "</g>";
        return """
                <h3>lock %s</h3>
                <svg viewBox="0 0 %d 1" preserveAspectRatio="none" role="img" aria-label="when lock %s was held">%s</svg>
                """.formatted(escape(lane.lock()), lane.shares().length, escape(lane.lock()), bars);
    }

    private static String bars(double[] shares) {
        return IntStream.range(0, shares.length)
                .filter(i -> shares[i] > 0)
                .mapToObj(i -> "<rect x=\"%d\" width=\"1.05\" height=\"1\" opacity=\"%.1f\"/>"
                        .formatted(i, 0.3 + 0.7 * shares[i]))
                .collect(Collectors.joining());
    }

    private String disturbances() {
        String rows = judgement.disturbances().stream().map(this::disturbance).collect(Collectors.joining());
        String omitted = history.of(What.OMITS).stream().map(Page::omitted).collect(Collectors.joining());
        return rows + omitted;
    }

    private String disturbance(Disturbance each) {
        String gap = judgement.gaps().stream()
                .filter(one -> one.cause().filter(each::equals).isPresent())
                .findFirst()
                .map(Gap::length)
                .map(Text::seconds)
                .orElse("none");
        return "<li><b>%s</b> %s <small>longest time without a holder: %s</small></li>"
                .formatted(Text.seconds(each.from()), escape(each.text()), gap);
    }

    private static String omitted(Event event) {
        return "<li class=\"omitted\">skipped: %s, because %s</li>"
                .formatted(escape(event.name()), escape(event.text()));
    }

    private String twins() {
        if (judgement.twins().isEmpty()) {
            return "<tr><td colspan=\"3\">None ran, so this run does not show that the checks can detect a "
                    + "bug.</td></tr>";
        }
        return judgement.twins().stream()
                .map(twin -> "<tr><th scope=\"row\">%s</th><td>%s</td><td class=\"%s\">%s</td></tr>"
                        .formatted(
                                escape(twin.check().mistake()),
                                escape(twin.check().title()),
                                twin.at() > 0 ? "noticed" : "missed",
                                escape(Words.found(twin))))
                .collect(Collectors.joining());
    }

    private String scope() {
        String seen = judgement.findings().stream()
                .filter(finding -> finding.verdict() != Finding.Verdict.UNKNOWN)
                .map(Finding::check)
                .map(Check::guarantee)
                .collect(Collectors.joining(", "));
        if (judgement
                .mild()
                .filter(mild -> mild.verdict() != Finding.Verdict.UNKNOWN)
                .isPresent()) {
            seen = MildTable.GUARANTEE + ", " + seen;
        }
        String facts = history.facts().entrySet().stream()
                .map(fact -> "<dt>%s</dt><dd>%s</dd>".formatted(escape(fact.getKey()), escape(fact.getValue())))
                .collect(Collectors.joining());
        return "<p>Guarantees covered: %s.</p><p>Not covered: other Redis topologies, and %s.</p><dl>%s</dl>"
                .formatted(escape(seen), escape(String.join(", ", SILENT)), facts);
    }
}
