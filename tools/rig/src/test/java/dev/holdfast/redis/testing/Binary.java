package dev.holdfast.redis.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.holdfast.rig.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A redis-server executable.
 *
 * @param path the executable
 * @param why the reason for this choice
 */
record Binary(String path, String why) {

    private static final Pattern VERSION = Pattern.compile("v=(\\d+)\\.");

    /** The server on the PATH, which has to be 7.0 or later. */
    static Binary usual() {
        return ServerProcess.programs()
                .filter(program -> major(program) >= 7)
                .map(program -> new Binary(program.toString(), "from the PATH"))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "no redis-server 7.0 or later is on the PATH; install one, or let Docker run it:"
                                + " -Dholdfast.redis.server=image:redis:8.6"));
    }

    /** The first part of its version; 0 if it does not tell. */
    static int major(Path server) {
        try {
            Process process = new ProcessBuilder(server.toString(), "--version")
                    .redirectErrorStream(true)
                    .start();
            Matcher version =
                    VERSION.matcher(new String(process.getInputStream().readAllBytes(), UTF_8));
            return version.find() ? Integer.parseInt(version.group(1)) : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
