package dev.holdfast.lock.internal;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/**
 * Random numbers from the operating system, each read when it is needed, so that clones of a process draw different ones.
 * Thread-safe, without a mutex.
 *
 * <p>On Unix, all default {@link SecureRandom} objects of a JVM share their mutexes. A virtual thread of the application that
 * has unmounted there, as in {@code UUID.randomUUID()}, would stall the timer and the event loops.
 */
public final class SystemRandom implements RandomGenerator {

    /** The generator of this process. */
    public static final RandomGenerator INSTANCE = open();

    private final InputStream device;

    private SystemRandom(InputStream device) {
        this.device = device;
    }

    private static RandomGenerator open() {
        try {
            // Not a channel, which has a mutex, and which an interrupt would close.
            return new SystemRandom(new FileInputStream("/dev/urandom"));
        } catch (FileNotFoundException _) {
            // On Windows, each SecureRandom has a mutex of its own.
            SecureRandom own = new SecureRandom();
            return () -> Pinned.call(own::nextLong);
        }
    }

    @Override
    public long nextLong() {
        byte[] bits = new byte[Long.BYTES];
        try {
            return ByteBuffer.wrap(bits, 0, device.readNBytes(bits, 0, bits.length))
                    .getLong();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read /dev/urandom", e);
        }
    }
}
