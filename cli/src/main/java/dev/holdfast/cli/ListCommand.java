package dev.holdfast.cli;

import dev.holdfast.cli.show.Entry;
import dev.holdfast.cli.show.Json;
import dev.holdfast.cli.show.Listing;
import dev.holdfast.cli.text.Console;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast ls}. */
@Command(
        name = "ls",
        header = "List the locks and semaphores that have holders or waiters.",
        description = {
            "%nSorted by number of waiters, then by hold time. A holder whose application does not"
                    + " respond is shown by the prefix of its client id.%n"
        })
final class ListCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Mixin
    private Selection selection = new Selection();

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            description = "The maximum number of entries. Default: ${DEFAULT-VALUE}.")
    private int limit = 1000;

    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
        try (LockStore locks = LockStore.open(server)) {
            Listing.Result result = locks.listing().list(selection.query(), limit);
            PrintWriter out = output(spec);
            if (json) out.println(Json.entries(result.entries()));
            else if (!result.entries().isEmpty()) Entry.table(result.entries()).forEach(out::println);
            if (result.omitted() > 0)
                Console.message(result.omitted() + " more not shown: use a filter, or raise --limit");
            return 0;
        }
    }

    static PrintWriter output(@Nullable CommandSpec spec) {
        if (spec == null) throw new IllegalStateException("picocli sets it");
        return spec.commandLine().getOut();
    }
}
