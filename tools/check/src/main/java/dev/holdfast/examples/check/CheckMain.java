package dev.holdfast.examples.check;

import dev.holdfast.examples.demo.Demo;

/** The main class of {@code ./demo check}: the demo's command line, with this subcommand. */
public final class CheckMain {

    private CheckMain() {}

    public static void main(String[] args) {
        Demo.run(args, new CheckCommand());
    }
}
