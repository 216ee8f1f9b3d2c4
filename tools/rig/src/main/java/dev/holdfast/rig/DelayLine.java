package dev.holdfast.rig;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * One direction of one connection. Each chunk of data waits in a queue until its delay is over.
 *
 * <p>A parked thread wakes up late, by the timer slack of the system (some 50 us on Linux). That is a tenth of the
 * shortest useful delay, so the thread parks for a shorter time, by the delay it has observed. Spinning instead would
 * take a core from the contenders.
 */
final class DelayLine {

    private static final int BUFFER = 1 << 16;
    private static final long LONGEST_SLACK_NANOS = 100_000;

    private record Chunk(ByteBuffer bytes, long due) {}

    /** Without bytes, which no other chunk is. */
    private static final Chunk END = new Chunk(ByteBuffer.allocate(0), 0);

    private final Socket from;
    private final Socket to;
    private final long delayNanos;
    private final BlockingQueue<Chunk> inFlight = new LinkedBlockingQueue<>();
    private long slack = LONGEST_SLACK_NANOS / 2;

    DelayLine(Socket from, Socket to, long delayNanos) {
        this.from = from;
        this.to = to;
        this.delayNanos = delayNanos;
    }

    void read() {
        byte[] buffer = new byte[BUFFER];
        try {
            for (int length = from.getInputStream().read(buffer);
                    length >= 0;
                    length = from.getInputStream().read(buffer)) {
                inFlight.add(new Chunk(ByteBuffer.wrap(Arrays.copyOf(buffer, length)), System.nanoTime() + delayNanos));
            }
        } catch (IOException closed) {
            // Handled like the end of the stream.
        }
        inFlight.add(END);
    }

    void write() throws IOException, InterruptedException {
        for (Chunk chunk = inFlight.take(); chunk.bytes().hasRemaining(); chunk = inFlight.take()) {
            awaitUntil(chunk.due());
            to.getOutputStream().write(chunk.bytes().array());
        }
        to.close();
    }

    private void awaitUntil(long due) {
        long wait = due - System.nanoTime();
        while (wait > slack) {
            LockSupport.parkNanos(wait - slack);
            long left = due - System.nanoTime();
            adjustSlack(slack - left);
            wait = left;
        }
    }

    /** Adapts slowly, so that one busy moment does not count as the rule. */
    private void adjustSlack(long overslept) {
        long seen = Math.max(0, Math.min(overslept, LONGEST_SLACK_NANOS));
        slack += (seen - slack) / 16;
    }
}
