package dev.holdfast.cli;

import dev.holdfast.cli.show.Listing;
import dev.holdfast.cli.text.Console;
import dev.holdfast.cli.watch.ChangeLog;
import dev.holdfast.cli.watch.LivePage;
import dev.holdfast.cli.watch.Screen;
import dev.holdfast.cli.watch.View;
import dev.holdfast.lock.BackendUnavailableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast watch}. */
@Command(
        name = "watch",
        header = "Monitor locks and semaphores until q or Ctrl-C.",
        description = {
            "%nOn a terminal, shows the most contended locks in a live table. When piped, prints one"
                    + " tab-separated line per change: time, event (held, waiting or free), kind, name, number of"
                    + " waiters, holder. A hold that starts and ends between two polls is missed.%n"
        })
final class WatchCommand implements Callable<Integer> {

    /** A look at many keys keeps Redis busy: it may take a fifth of its time. */
    private static final int SHARE = 5;

    private static final Duration SHORTEST = Duration.ofMillis(100);

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Mixin
    private Selection selection = new Selection();

    @Option(
            names = "--every",
            paramLabel = "TIME",
            defaultValue = "2s",
            description = "The polling interval. It is extended if a scan takes more than a quarter of it. Default:"
                    + " ${DEFAULT-VALUE}.")
    private Duration every = Duration.ofSeconds(2);

    @Option(names = "--json", description = "Print one JSON object per change, one per line.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        if (every.compareTo(SHORTEST) < 0) throw Failure.usage("--every must be at least 100ms");
        try (LockStore locks = LockStore.open(server);
                View view = view()) {
            Listing listing = locks.listing();
            boolean open = true;
            while (open) {
                long start = System.nanoTime();
                try {
                    open = view.show(listing, selection.query());
                } catch (BackendUnavailableException e) {
                    view.outage(String.valueOf(e.getMessage()));
                }
                Duration pause = Duration.ofNanos((System.nanoTime() - start) * (SHARE - 1));
                open = open && view.pause(pause.compareTo(every) > 0 ? pause : every);
            }
            return 0;
        }
    }

    private View view() {
        if (json || Screen.current().isEmpty())
            return new ChangeLog(ListCommand.output(spec), InstantSource.system(), json);
        return new LivePage(Console.out(), server.uri().toString());
    }
}
