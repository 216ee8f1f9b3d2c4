package dev.holdfast.lock.redis;

import dev.holdfast.lock.spi.Mode;
import dev.holdfast.lock.spi.OwnerId;
import java.util.List;

/** Three clients or a crowd, and what each of them wants of a name. */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum Owners {
    LOCK(Mode.LOCK, Mode.LOCK, Mode.LOCK),

    /** The last client does not listen. */
    LOCK_WITH_A_DEAD_CLIENT(Mode.LOCK, Mode.LOCK, Mode.LOCK),

    /** The first client may retain the lock. */
    RETAINED_LOCK(Mode.LOCK, Mode.LOCK, Mode.LOCK),
    WRITER_AND_READERS(Mode.WRITE, Mode.READ, Mode.READ),
    PERMITS(Mode.permits(2, 2), Mode.permits(1, 2), Mode.permits(1, 2)),

    /** In a crowd the modes repeat, and the last three clients do not listen. */
    CROWD_AT_A_LOCK(Mode.LOCK, Mode.LOCK),
    CROWD_AT_A_READ_WRITE_LOCK(Mode.WRITE, Mode.READ, Mode.READ),
    CROWD_AT_A_SEMAPHORE(Mode.permits(2, 2), Mode.permits(1, 2), Mode.permits(1, 2));

    private static final int CROWD = 15;

    private final List<Mode> modes;

    Owners(Mode... modes) {
        this.modes = List.of(modes);
    }

    int clients() {
        return isCrowd() ? CROWD : modes.size();
    }

    private boolean isCrowd() {
        return name().startsWith("CROWD");
    }

    int listening() {
        if (isCrowd()) return CROWD - 3;
        return this == LOCK_WITH_A_DEAD_CLIENT ? 2 : 3;
    }

    /** How long the sequences are in the tests of every build. */
    int usualOperations() {
        return this == LOCK || this == LOCK_WITH_A_DEAD_CLIENT ? 4 : 3;
    }

    /** Whether one alone has the name, so that each grant has a number that others can see. */
    boolean areExclusive() {
        return modes.get(1).kind().isExclusive();
    }

    /** The clients that may act next. Where the last two are alike, the one comes after the other. */
    List<Integer> nextAfter(List<StoreOperation.Step> sequence) {
        boolean lastMay = this == LOCK_WITH_A_DEAD_CLIENT || sequence.stream().anyMatch(step -> step.client() == 1);
        return lastMay ? List.of(0, 1, 2) : List.of(0, 1);
    }

    static String client(int number) {
        return String.valueOf((char) ('a' + number));
    }

    OwnerId owner(int client, int number) {
        OwnerId owner = new OwnerId(client(client), number, StoreOperation.CLAIM, modes.get(client % modes.size()));
        return this == RETAINED_LOCK && client == 0 ? owner.retaining(true) : owner;
    }
}
