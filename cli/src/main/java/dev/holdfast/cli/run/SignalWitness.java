package dev.holdfast.cli.run;

import dev.holdfast.lock.spi.TimeSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An idle shell that shows who else has received a signal. A terminal signals the foreground process group, and systemd
 * the whole cgroup, so the command has the signal already; many programs take a second one for "exit at once, without
 * cleanup". {@code kill} and {@code docker stop} signal this process only. Java does not tell a handler the sender.
 *
 * <p>Thread-safe.
 */
final class SignalWitness implements AutoCloseable {

    /** Prints the name of each signal, and answers each line with an empty one. It must not match {@code pkill -f holdfast}. */
    static final String SCRIPT = """
            for name in HUP INT QUIT TERM USR1 USR2; do trap "echo $name; again=yes" $name; done
            again=yes
            while [ "$again" ]; do again=; read -r line && echo && again=yes; done
            """;

    /** {@code timeout} signals its child and then the group: this process gets two signals, and the witness one. */
    private static final long SAME_SIGNAL = Duration.ofMillis(50).toNanos();

    /** For a witness that is stopped. */
    private static final long REPLY_TIMEOUT = Duration.ofSeconds(2).toNanos();

    private final TimeSource time = TimeSource.system();
    private final Process shell;
    private final BufferedReader replies;
    private final ReentrantLock lock = new ReentrantLock();

    /** The signals that the witness has received, and that no signal to this process has been matched with. */
    private final List<String> unmatched = new ArrayList<>();

    /** When this process received the last signal that was matched, by its name. */
    private final Map<String, Long> lastMatch = new HashMap<>();

    /** Starts a shell with these words, which run {@link #SCRIPT}. It reads a pipe, and so ends with this process. */
    SignalWitness(List<String> words) throws IOException {
        shell = new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        replies = shell.inputReader(StandardCharsets.US_ASCII);
    }

    /**
     * Whether the witness has received this signal too. False if it does not reply: better twice than not at all.
     *
     * @param received when this process received the signal
     */
    boolean hasSeen(String signal, long received) throws InterruptedException {
        lock.lock();
        try {
            collect();
            if (unmatched.remove(signal)) lastMatch.put(signal, received);
            Long match = lastMatch.get(signal);
            return match != null && Math.abs(received - match) < SAME_SIGNAL;
        } catch (IOException e) {
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** A shell runs its pending traps before it replies, however busy the host is. */
    private void collect() throws IOException, InterruptedException {
        shell.getOutputStream().write('\n');
        shell.getOutputStream().flush();
        for (long start = time.nanos(); shell.isAlive() && time.nanos() - start < REPLY_TIMEOUT; ) {
            if (!replies.ready()) {
                Thread.sleep(1);
                continue;
            }
            String line = replies.readLine();
            if (line == null || line.isEmpty()) return;
            unmatched.add(line);
        }
    }

    @Override
    public void close() {
        shell.destroyForcibly()
                .onExit()
                .completeOnTimeout(shell, 1, TimeUnit.SECONDS)
                .join();
    }
}
