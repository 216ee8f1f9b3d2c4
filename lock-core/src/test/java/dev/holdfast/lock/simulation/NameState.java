package dev.holdfast.lock.simulation;

import dev.holdfast.lock.spi.Kind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What is known of one name: who waits for it, who was notified of holding it, and which of these can still believe it. */
final class NameState {

    final String name;
    final List<SimulatedRequest> waiting = new ArrayList<>();
    final List<SimulatedRequest> held = new ArrayList<>();
    final Queue queue = new Queue();
    private final Set<Long> tokens = new LinkedHashSet<>();
    private final List<SimulatedRequest> believers = new ArrayList<>();
    private long lastToken;
    private long lastExclusiveToken;
    long lastBlocked;

    /** Whether the waiting callers have a reason to wait. */
    boolean blocked;

    /** For a semaphore: its size when opened, its present size, the smallest and the largest size so far. */
    private int opened;

    private int now;
    private int least;
    private int most;

    NameState(String name) {
        this.name = name;
    }

    void open(int size) {
        opened = now = least = most = size;
    }

    boolean resize(int size) {
        boolean more = size > now;
        now = size;
        // A request for more permits than exist has no place in the queue.
        queue.doubt(owner -> owner.mode().weight() > size);
        least = Math.min(least, size);
        most = Math.max(most, size);
        return more;
    }

    /** The server has lost the size of the semaphore. */
    void reopen() {
        now = opened;
    }

    /** Whether no earlier hold had this token. */
    boolean isNew(long token) {
        return tokens.add(token);
    }

    /**
     * The token that a new hold has to exceed: for an exclusive hold the last one of all, else that of the last exclusive
     * hold.
     */
    long tokenBefore(boolean alone) {
        return alone ? lastToken : lastExclusiveToken;
    }

    void entered(long token, boolean alone) {
        lastToken = Math.max(lastToken, token);
        if (alone) lastExclusiveToken = token;
    }

    /** The holders that can believe at this moment that they hold the name. */
    List<SimulatedRequest> look() {
        believers.clear();
        for (SimulatedRequest request : held) if (request.believes(name)) believers.add(request);
        return believers;
    }

    /** As of the last {@link #look()}. */
    boolean isBelievedHeld() {
        return !believers.isEmpty();
    }

    /** Whether these callers must not hold the name together. */
    boolean conflict(List<SimulatedRequest> holders) {
        if (holders.size() < 2) return false;
        if (holders.get(0).target.kind() == Kind.SEMAPHORE)
            return holders.stream().mapToInt(holder -> holder.target.weight()).sum() > most;
        return holders.stream().anyMatch(holder -> holder.target.kind().isExclusive());
    }

    /** Whether this many permits may be granted beside those that are believed to be held. */
    boolean hasRoom(int weight) {
        look();
        return used() + weight <= now;
    }

    private int used() {
        int used = 0;
        for (SimulatedRequest request : believers) used += request.target.weight();
        return used;
    }

    /** Whether the holders keep a waiting caller waiting. The callers behind it may then have to wait as well. */
    boolean isKept() {
        if (believers.isEmpty()) return false;
        for (SimulatedRequest request : waiting) if (!fits(request.target)) return true;
        return waiting.isEmpty();
    }

    private boolean fits(RequestTarget target) {
        return switch (target.kind()) {
            case LOCK, WRITE -> false;
            case READ -> believers.get(0).target.kind() == Kind.READ;
            case SEMAPHORE -> used() + target.weight() <= least;
        };
    }

    boolean holdsAllPermits() {
        return used() == most && most > 0;
    }
}
