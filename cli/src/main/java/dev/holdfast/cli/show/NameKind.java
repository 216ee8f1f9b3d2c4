package dev.holdfast.cli.show;

import dev.holdfast.lock.spi.Kind;
import java.util.List;

/** What a name stands for, as operators write it. */
public enum NameKind {
    /** A lock. */
    lock(Kind.LOCK, "lock", "queue"),
    /** A semaphore. */
    semaphore(Kind.SEMAPHORE, "permits", "permits-queue"),
    /** Both sides of a read/write lock. */
    rw(Kind.WRITE, "rw", "rw-queue");

    private final Kind kind;
    private final String holders;
    private final String queue;

    NameKind(Kind kind, String holders, String queue) {
        this.kind = kind;
        this.holders = holders;
        this.queue = queue;
    }

    static NameKind of(Kind kind) {
        return switch (kind) {
            case LOCK -> lock;
            case SEMAPHORE -> semaphore;
            case READ, WRITE -> rw;
        };
    }

    /** The kind in the library. */
    public Kind kind() {
        return kind;
    }

    /** How the keys end that exist while somebody holds or waits. */
    List<String> keys() {
        return List.of(holders, queue);
    }
}
