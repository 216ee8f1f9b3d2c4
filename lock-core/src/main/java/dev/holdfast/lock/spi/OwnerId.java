package dev.holdfast.lock.spi;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The id of one acquisition, which identifies a holder or waiter in the store. Never used for a second acquisition.
 *
 * <p>The id contains the claim and the mode. So whoever grants the name to this owner knows for how long to reserve it,
 * and with whom it can be shared. Whoever knows an id can release the lock, therefore {@link #toString()} shows only
 * its beginning.
 *
 * @param client the id of the client, without {@code ':'}
 * @param number the client's number for this acquisition
 * @param claim for how long a grant made by another client reserves the name until this owner confirms it; whole
 *     milliseconds
 * @param mode what the owner holds or requests
 */
public record OwnerId(String client, long number, Duration claim, Mode mode) {

    /**
     * Creates the id of an owner that requests a lock.
     *
     * @param client the client's id, without a colon
     * @param number used once for each acquisition of this client
     * @param claim how long a grant lasts that the owner does not know of yet
     */
    public OwnerId(String client, long number, Duration claim) {
        this(client, number, claim, Mode.LOCK);
    }

    /**
     * {@return the complete id as it is stored: {@code client:number:claim in ms}, followed by {@code :mode} unless it
     * is a lock's}
     */
    public String text() {
        StringBuilder id = new StringBuilder(40).append(client);
        id.append(':').append(number).append(':').append(claim.toMillis());
        if (mode.kind() != Kind.LOCK) id.append(':').append(mode.text());
        return id.toString();
    }

    /**
     * An owner like this one, whose client may keep the name between two holds. The claim tells it, which is an odd number
     * of milliseconds then, and an even one otherwise. So the ids stay as older releases read them.
     *
     * @param retains whether the client may keep the name
     * @return this owner, with a claim that is up to 1 ms longer or shorter
     */
    public OwnerId retaining(boolean retains) {
        long millis = claim.toMillis();
        return isRetaining() == retains ? this : new OwnerId(client, number, Duration.ofMillis(millis - 1), mode);
    }

    /**
     * {@return whether the owner's client may keep the name while nobody there uses it} If so, it should be told when
     * somebody else wants the name. Owners of release 0.1 may say so without meaning it; they ignore that message.
     */
    public boolean isRetaining() {
        return mode.kind() == Kind.LOCK && claim.toMillis() % 2 == 1;
    }

    /**
     * An owner like this one, of a semaphore or read/write lock, that the store may pass over when it has not asked for
     * long. The claim tells it, which is an odd number of milliseconds then. Older releases do not record on every store
     * when an owner asked, and their claims are even.
     *
     * @return this owner, with a claim that is up to 1 ms shorter
     */
    public OwnerId withRecordedRequests() {
        long millis = claim.toMillis();
        return millis % 2 == 1 ? this : new OwnerId(client, number, Duration.ofMillis(Math.max(1, millis - 1)), mode);
    }

    /**
     * Parses an id that {@link #text()} returned.
     *
     * @param text what {@link #text()} returned
     * @return an equal id
     * @throws IllegalArgumentException if {@code text} is not an owner id
     */
    public static OwnerId parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length < 3 || parts.length > 4)
            throw new IllegalArgumentException("not an owner id of three or four parts");
        Mode mode = parts.length == 3 ? Mode.LOCK : Mode.parse(parts[3]);
        return new OwnerId(parts[0], Long.parseLong(parts[1]), Duration.ofMillis(Long.parseLong(parts[2])), mode);
    }

    /**
     * Written by hand: Java caches the last record whose methods it generated, which would keep the record's class
     * loader from being collected.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other == this
                || other instanceof OwnerId that
                        && number == that.number
                        && client.equals(that.client)
                        && claim.equals(that.claim)
                        && mode.equals(that.mode);
    }

    @Override
    public int hashCode() {
        return 31 * client.hashCode() + Long.hashCode(number);
    }

    /** {@return the first 6 characters of the client's id: enough to tell clients apart, not enough to act for one} */
    public String shortClient() {
        return client.substring(0, Math.min(6, client.length())) + "…";
    }

    @Override
    public String toString() {
        return shortClient() + ":" + number;
    }
}
