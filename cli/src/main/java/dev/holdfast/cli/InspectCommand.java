package dev.holdfast.cli;

import dev.holdfast.cli.show.InspectionText;
import dev.holdfast.cli.show.Json;
import dev.holdfast.cli.text.PlainText;
import dev.holdfast.lock.inspect.Deadlock;
import dev.holdfast.lock.inspect.Inspection;
import dev.holdfast.lock.inspect.Inspector;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast inspect}. */
@Command(
        name = "inspect",
        header = "Show the holders and waiters of a lock or semaphore.",
        customSynopsis = {"holdfast inspect [OPTIONS] NAME", "holdfast inspect [OPTIONS] --deadlocks"},
        description = "%nIncludes host, process, thread and fencing token for every application that responds.%n")
final class InspectCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            converter = IntactName.class,
            description = "The name of the lock or semaphore.")
    private @Nullable String name;

    @Mixin
    private KindOption kind = new KindOption();

    @Option(names = "--deadlocks", description = "Find deadlocks across all processes. Exit with 1 if there are any.")
    private boolean deadlocks;

    @Option(names = "--json", description = "Print a JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        if (deadlocks == (name != null)) throw Failure.usage("specify either NAME or --deadlocks");
        try (LockStore locks = LockStore.open(server)) {
            PrintWriter out = ListCommand.output(spec);
            if (name == null) return show(locks.clients().findDeadlocks(), out);
            List<Inspection> found = inUse(locks.clients(), name);
            if (json) out.println(Json.text(writer -> Json.writeInspections(writer, found)));
            else found.forEach(each -> InspectionText.lines(each).forEach(out::println));
            return 0;
        }
    }

    /** The kinds that are held or waited for. If there are none: a semaphore that has a size, or else the first kind. */
    private List<Inspection> inUse(Inspector clients, String name) {
        List<Inspection> all = kind.kinds().stream()
                .map(each -> clients.inspect(each.kind(), name))
                .toList();
        List<Inspection> used = all.stream()
                .filter(each -> each.isHeld() || !each.waiters().isEmpty())
                .toList();
        if (!used.isEmpty()) return used;
        return List.of(all.stream().filter(each -> each.size() > 0).findFirst().orElse(all.get(0)));
    }

    private int show(List<Deadlock> found, PrintWriter out) {
        if (json) out.println(Json.text(writer -> Json.write(writer, found)));
        else if (found.isEmpty()) out.println("no deadlock");
        else found.forEach(each -> print(each.toString(), out));
        return found.isEmpty() ? 0 : ExitCode.NEGATIVE;
    }

    private static void print(String text, PrintWriter out) {
        text.lines().map(PlainText::of).forEach(out::println);
    }
}
