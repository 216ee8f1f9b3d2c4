package dev.holdfast.cli.run;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/**
 * Notices QUIT, for which Java allows no handler: it prints a thread dump. The launcher lets Java write what it prints
 * into a file as well. A debugger or a monitoring agent that attaches sends QUIT, too, but makes Java print nothing.
 *
 * <p>A pipe would need no polling, but Java writes its arguments first, and blocks at its start if they do not fit.
 */
final class QuitSignal {

    private static final long POLL_MILLIS = 100;

    private QuitSignal() {}

    /**
     * Calls the handler, on a thread of its own, at each QUIT.
     *
     * @return the thread, which ends when it is interrupted
     */
    static Thread handle(Path dumps, Runnable handler) {
        Thread reader = new Thread(
                () -> {
                    try (InputStream in = new BufferedInputStream(new FileInputStream(dumps.toFile()))) {
                        awaitDumps(in, handler);
                    } catch (IOException | InterruptedException e) {
                        // It was interrupted, or QUIT is not passed on.
                    }
                },
                "holdfast-quit");
        reader.setDaemon(true);
        reader.start();
        return reader;
    }

    /** The arguments of the command come first, as XML: none of them can look like the start of the output. */
    private static void awaitDumps(InputStream in, Runnable handler) throws IOException, InterruptedException {
        boolean output = false;
        while (true) {
            String line = awaitLine(in);
            output |= line.equals("<tty>");
            if (output && line.startsWith("Full thread dump ")) handler.run();
        }
    }

    private static String awaitLine(InputStream in) throws IOException, InterruptedException {
        StringBuilder line = new StringBuilder();
        for (int each = in.read(); each != '\n'; each = in.read()) {
            if (each < 0) Thread.sleep(POLL_MILLIS);
            else line.append((char) each);
        }
        return line.toString();
    }
}
