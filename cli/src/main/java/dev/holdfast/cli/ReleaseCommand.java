package dev.holdfast.cli;

import dev.holdfast.cli.show.NameKind;
import dev.holdfast.cli.text.Console;
import dev.holdfast.lock.inspect.Inspection.Holder;
import dev.holdfast.lock.inspect.Inspector;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code holdfast release}. */
@Command(
        name = "release",
        header = "Ask the holder of a lock to release it, or take the lock away.",
        description = {
            "%nAn application decides itself what it does when it is asked; \"holdfast run --yield\" ends its command."
                    + " A lock that is taken away goes to the next in the queue at once, and the old holder may still be at"
                    + " work: only its fencing token stops it.%n"
        },
        footer = "%nExit codes: 0 if the holder is gone, 1 if nobody held the lock, 75 if it is still held.")
final class ReleaseCommand implements Callable<Integer> {

    private static final long PAUSE_MILLIS = 100;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Parameters(index = "0", paramLabel = "NAME", description = "The name.")
    private String name = "";

    @Mixin
    private KindOption kinds = new KindOption();

    @Option(
            names = "--by",
            required = true,
            paramLabel = "WHO",
            description = "Who does it, for the holder and the logs.")
    private String by = "";

    @Option(
            names = "--ask",
            paramLabel = "TIME",
            description = "How long the holder may take. Default: 10s; with --force no time, unless it is given.")
    private @Nullable Duration ask;

    @Option(names = "--force", description = "Take the lock away, after the time of --ask if that is given.")
    private boolean force;

    @Override
    public Integer call() throws InterruptedException {
        try (LockStore locks = LockStore.open(server)) {
            Inspector clients = locks.clients();
            Map<NameKind, List<Holder>> held = new EnumMap<>(NameKind.class);
            for (NameKind each : kinds.kinds()) held.put(each, clients.holders(each.kind(), name));
            held.values().removeIf(List::isEmpty);
            if (held.isEmpty()) {
                Console.message("nobody holds " + name);
                return ExitCode.NEGATIVE;
            }
            // Whoever means a lock must not lose all permits of a semaphore that happens to have its name.
            NameKind kind = held.keySet().iterator().next();
            List<Holder> holders = Objects.requireNonNull(held.remove(kind));
            for (NameKind other : held.keySet())
                Console.message(name + " is also held as another kind, which is left alone: see --kind " + other);
            Duration patience = ask != null ? ask : force ? Duration.ZERO : Duration.ofSeconds(10);
            if (!patience.isZero()) {
                clients.requestRelease(kind.kind(), name, by);
                if (areGone(clients, kind, holders, patience)) return 0;
            }
            if (!force) {
                Console.message(name + " is still held by " + holders.get(0).origin() + "; --force takes it away");
                return ExitCode.BUSY;
            }
            for (Holder holder : holders) clients.forceRelease(holder, by);
            return 0;
        }
    }

    /** Whether all of these have released within the time. Others may hold the name then. */
    private boolean areGone(Inspector clients, NameKind kind, List<Holder> holders, Duration patience)
            throws InterruptedException {
        Set<String> asked = holders.stream().map(Holder::id).collect(Collectors.toSet());
        long end = System.nanoTime() + patience.toNanos();
        while (clients.holders(kind.kind(), name).stream().map(Holder::id).anyMatch(asked::contains)) {
            if (System.nanoTime() - end >= 0) return false;
            Thread.sleep(PAUSE_MILLIS);
        }
        return true;
    }
}
