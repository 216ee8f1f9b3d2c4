package dev.holdfast.cli;

import dev.holdfast.cli.show.NameKind;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which kinds to look at: a lock, a semaphore and a read/write lock may have the same name. */
final class KindOption {

    @Option(names = "--kind", paramLabel = "KIND", description = "Only this kind: ${COMPLETION-CANDIDATES}.")
    private @Nullable NameKind kind;

    List<NameKind> kinds() {
        return kind == null ? List.of(NameKind.values()) : List.of(kind);
    }
}
