package dev.holdfast.cli.watch;

import dev.holdfast.cli.show.Entry;
import dev.holdfast.cli.show.Listing;
import dev.holdfast.cli.text.PlainText;
import java.io.PrintStream;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A page that fills the terminal and is drawn anew at each look. */
public final class LivePage implements View {

    /** The alternate screen, so that the lines before the call come back; no cursor. */
    private static final String BEGIN = "\033[?1049h\033[?25l";

    private static final String END = "\033[?25h\033[?1049l";
    private static final String TOP = "\033[H";
    private static final String END_OF_LINE = "\033[K";
    private static final String REST_OF_SCREEN = "\033[J";

    /** The summary, the empty line below it, the heading, and the line about what is left out. */
    private static final int OTHER_LINES = 4;

    private static final long KEY_POLL_MILLIS = 50;

    private final PrintStream out;
    private final String server;
    private final Keys keys = new Keys();

    /**
     * Takes over the terminal.
     *
     * @param server the name of the server, for the first line
     */
    public LivePage(PrintStream out, String server) {
        this.out = out;
        this.server = server;
        // Ctrl-C ends the JVM without a return from here.
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        keys.listen();
        write(BEGIN);
        // The first look may take seconds if there are many keys.
        write(TOP + server);
    }

    @Override
    public boolean show(Listing listing, Listing.Query query) {
        Optional<Screen> screen = Screen.current();
        if (screen.isEmpty()) return false;
        int rows = Math.max(1, screen.get().rows() - OTHER_LINES);
        draw(lines(listing.list(query, rows), server), screen.get());
        return !out.checkError();
    }

    /** The lines of the page, without regard to the width. */
    static List<String> lines(Listing.Result result, String server) {
        List<String> lines = new ArrayList<>();
        int all = result.entries().size() + result.omitted();
        lines.add(time() + "  " + server + "  " + (all == 1 ? "1 name" : all + " names")
                + " with holders or waiters (q quits)");
        lines.add("");
        if (all > 0) lines.addAll(Entry.table(result.entries()));
        if (result.omitted() > 0) lines.add("and " + result.omitted() + " more");
        return lines;
    }

    @Override
    public void outage(String message) {
        Screen.current().ifPresent(screen -> draw(List.of(time() + "  " + PlainText.of(message)), screen));
    }

    @Override
    public boolean pause(Duration time) throws InterruptedException {
        for (long left = time.toMillis(); left > 0; left -= KEY_POLL_MILLIS) {
            if (keys.quitWasTyped()) return false;
            Thread.sleep(KEY_POLL_MILLIS);
        }
        keys.listen();
        return true;
    }

    private static String time() {
        return String.format("%tT", LocalTime.now(ZoneId.systemDefault()));
    }

    private void draw(List<String> lines, Screen screen) {
        StringBuilder page = new StringBuilder(TOP);
        for (int i = 0; i < Math.min(lines.size(), screen.rows()); i++) {
            // No line break after the last one, which would scroll.
            if (i > 0) page.append("\r\n");
            page.append(PlainText.cut(lines.get(i), screen.columns())).append(END_OF_LINE);
        }
        write(page.append(REST_OF_SCREEN).toString());
    }

    private void write(String text) {
        out.print(text);
        out.flush();
    }

    @Override
    public void close() {
        keys.restore();
        write(END);
    }
}
