package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.TimeSource;
import java.util.Base64;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** The source of all random numbers that affect timing or order. In virtual time they come from the test's seed. */
public final class Randomness {

    /** A {@link TimeSource} of a test, which supplies the random numbers too. */
    public interface Seeded {

        /** {@return a thread-safe generator} */
        RandomGenerator random();
    }

    private Randomness() {}

    /** {@return a fast generator for jitter, which only the calling thread may use} */
    public static RandomGenerator jitter(TimeSource time) {
        return time instanceof Seeded seeded ? seeded.random() : ThreadLocalRandom.current();
    }

    /** {@return a thread-safe generator for numbers that no other process may draw, not even a clone of this one} */
    public static RandomGenerator secure(TimeSource time) {
        return time instanceof Seeded seeded ? seeded.random() : SystemRandom.INSTANCE;
    }

    /** {@return 128 random bits: client ids never collide, and cannot be guessed} */
    public static String clientId(TimeSource time) {
        byte[] bits = new byte[16];
        secure(time).nextBytes(bits);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bits);
    }
}
