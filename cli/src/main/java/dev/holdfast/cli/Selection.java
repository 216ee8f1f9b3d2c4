package dev.holdfast.cli;

import dev.holdfast.cli.show.Listing;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which names to show. */
final class Selection {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PREFIX",
            converter = IntactName.class,
            description = "Only names with this prefix.")
    private String prefix = "";

    @Mixin
    private KindOption kind = new KindOption();

    @Option(
            names = "--older",
            paramLabel = "TIME",
            description =
                    "Only locks held at least this long, such as 5m. Omits semaphores and read locks, whose hold time Redis does not record.")
    private Duration older = Duration.ZERO;

    Listing.Query query() {
        return new Listing.Query(prefix, kind.kinds(), older);
    }
}
