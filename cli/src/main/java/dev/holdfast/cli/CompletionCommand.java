package dev.holdfast.cli;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast completion}. */
@Command(
        name = "completion",
        header = "Print the completion script for bash or zsh.",
        description = {
            "%nIn bash: source <(holdfast completion bash)",
            "In zsh, in a directory on $fpath: holdfast completion zsh >_holdfast%n"
        })
final class CompletionCommand implements Callable<Integer> {

    /** A shell that completes. */
    enum Shell {
        bash,
        zsh
    }

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "SHELL", description = "The shell: ${COMPLETION-CANDIDATES}.")
    private Shell shell = Shell.bash;

    @Override
    public Integer call() {
        String script = AutoComplete.bash("holdfast", Main.commandLine());
        ListCommand.output(spec).print(shell == Shell.bash ? script : forZsh(script));
        return 0;
    }

    /** Zsh loads the file at the first completion, and expects that it also completes then. */
    private static String forZsh(String script) {
        // The script calls compopt, which zsh does not have and can do without.
        return "#compdef holdfast\n(( $+commands[compopt] )) || compopt() { : }\n" + script
                + "\n_bash_complete -o default -F _complete_holdfast\n";
    }
}
