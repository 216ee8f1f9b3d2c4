package dev.holdfast.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;

/** {@code holdfast} without a subcommand. {@link Main} adds those. */
@Command(
        name = "holdfast",
        header = "Distributed locks, semaphores and counters on Redis.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        scope = picocli.CommandLine.ScopeType.INHERIT,
        versionProvider = HoldfastCommand.Version.class,
        exitCodeOnInvalidInput = ExitCode.USAGE,
        footer = {
            "%nThe Redis URI is taken from the first of: --redis or --redis-file; the environment"
                    + " variable HOLDFAST_URI or HOLDFAST_URI_FILE; the file ~/.config/holdfast/uri or"
                    + " /etc/holdfast/uri. Default: redis://localhost:6379."
        })
final class HoldfastCommand {

    /** For {@code holdfast --redis URI ls}. */
    @Mixin
    ServerOptions server = new ServerOptions();

    static final class Version implements IVersionProvider {

        @Override
        public String[] getVersion() {
            String version = Version.class.getPackage().getImplementationVersion();
            return new String[] {"holdfast " + (version == null ? "(development)" : version)};
        }
    }
}
