package dev.holdfast.cli.watch;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;

/** The keys that are typed into the terminal, without waiting for Enter and without an echo. */
final class Keys {

    /** The terminal's settings as {@code stty -g} prints them; empty if the standard input is no terminal. */
    private final String settings = stty("-g");

    /** Switches the terminal over. Call it again from time to time: a shell resets the terminal at Ctrl-Z. */
    void listen() {
        if (!settings.isEmpty()) stty("-icanon -echo min 1");
    }

    /** Whether {@code q} was typed since the last call. Does not block. */
    boolean quitWasTyped() {
        try {
            while (!settings.isEmpty() && System.in.available() > 0)
                if (Character.toLowerCase(System.in.read()) == 'q') return true;
            return false;
        } catch (IOException e) {
            // The terminal has hung up.
            return true;
        }
    }

    void restore() {
        if (!settings.isEmpty()) stty(settings);
    }

    private static String stty(String arguments) {
        try {
            Process stty = new ProcessBuilder(("stty " + arguments).split(" ", -1))
                    .redirectInput(Redirect.INHERIT)
                    .redirectError(Redirect.DISCARD)
                    .start();
            return new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
        } catch (IOException e) {
            // Without stty, Ctrl-C still ends the command.
            return "";
        }
    }
}
