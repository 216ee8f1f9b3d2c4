package dev.holdfast.examples.common;

import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** Answers {@code --version} from the manifest of the jar. */
final class DemoVersion implements IVersionProvider {

    @Override
    public String[] getVersion() {
        String version = DemoVersion.class.getPackage().getImplementationVersion();
        return new String[] {"Holdfast demo " + Objects.requireNonNullElse(version, "(development)")};
    }
}
