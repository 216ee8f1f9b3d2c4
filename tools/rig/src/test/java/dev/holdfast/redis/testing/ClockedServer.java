package dev.holdfast.redis.testing;

import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.Machine;
import dev.holdfast.rig.ServerClock;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.opentest4j.TestAbortedException;

/** A server whose {@linkplain ServerClock wall clock} can be set. Aborts the test with the reason if that is impossible. */
public final class ClockedServer extends LocalRedis {

    private final ServerClock clock;

    private ClockedServer(Machine machine, ServerClock clock) {
        super(launched(machine, List.of()), machine);
        this.clock = clock;
    }

    /** Starts a server; its clock is right at first. */
    public static ClockedServer start() {
        if (System.getProperty("holdfast.redis.uri") != null)
            throw new TestAbortedException("needs a server of its own, and holdfast.redis.uri names one to share");
        try {
            ServerClock clock = ServerClock.create();
            return new ClockedServer(clock.machine(), clock);
        } catch (UncheckedIOException e) {
            throw new TestAbortedException(e.getMessage(), e);
        }
    }

    /** Sets the server's wall clock to the right time plus {@code ahead}, which may be negative. */
    public void setClock(Duration ahead) {
        clock.set(ahead);
    }
}
