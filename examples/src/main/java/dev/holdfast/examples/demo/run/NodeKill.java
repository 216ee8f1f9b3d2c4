package dev.holdfast.examples.demo.run;

import static dev.holdfast.examples.common.Text.number;

import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.demo.ledger.Ledger.Lapse;
import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.rig.LocalRedis;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Kills the primary of the busiest lock by SIGKILL, and measures for how long nobody is granted a lock of it. */
final class NodeKill {

    private static final String NAME = "primary killed";

    /** After a grant that is later than that another primary has taken over: the others need longer to miss the old one. */
    private static final long SOONEST = TimeUnit.MILLISECONDS.toNanos(300);

    private final TimeSource time = TimeSource.system();
    private final RunState runState;
    private final Servers servers;
    private final String locks;
    private final String busiest;
    private volatile Lapse lapse = Lapse.NONE;
    private volatile Lapse outage = Lapse.NONE;

    /**
     * @param locks the prefix of the lock names of all accounts
     * @param busiest the account
     */
    NodeKill(RunState runState, Servers servers, String locks, String busiest) {
        this.runState = runState;
        this.servers = servers;
        this.locks = locks;
        this.busiest = busiest;
    }

    Finding inflict() throws InterruptedException {
        LocalRedis killed = servers.primaryOf(locks + busiest, 0);
        long begun = time.nanos();
        CompletableFuture<Long> next = new CompletableFuture<>();
        runState.onGrant(hold -> {
            if (hold.at() - begun > SOONEST && isGrantedByPrimary(hold)) next.complete(hold.at());
        });
        runState.note("kill", "killed the primary that holds the lock of account %s".formatted(busiest));
        int promoted = servers.fail(killed, true).orElseThrow().port();
        long over = time.nanos();
        // The primary goes on granting until the signal arrives, and those grants are the likeliest to be lost.
        lapse = Lapse.before(begun + SOONEST);
        outage = new Lapse(begun, over);
        String text = "failover: the replica on port %d replaced the primary on port %d";
        runState.note("resume", text.formatted(promoted, killed.port()));
        try {
            long again = next.get(30, TimeUnit.SECONDS);
            String gap = "its locks were unavailable for %s ms, until %s ms after the failover was detected"
                    .formatted(millis(again - begun), millis(Math.max(0, again - over)));
            String done = "port %d with SIGKILL; port %d took over after %s ms"
                    .formatted(killed.port(), promoted, millis(over - begun));
            return new Finding(NAME, true, done, List.of(gap));
        } catch (ExecutionException | TimeoutException none) {
            return new Finding(NAME, false, "port %d, and no lock was granted afterwards".formatted(killed.port()));
        }
    }

    /** When threads of one worker hand over a lock to each other, no server takes part. */
    private boolean isGrantedByPrimary(Holding hold) {
        return !hold.arrival().equals("HAND_OVER") && servers.isShared(locks + busiest, locks + hold.account());
    }

    /** The time in which replicas may have missed acknowledged writes. */
    Lapse lapse() {
        return lapse;
    }

    /** From the kill to the end of the failover. Renewals can fail meanwhile, in a cluster on every shard. */
    Lapse outage() {
        return outage;
    }

    private static String millis(long nanos) {
        return number(TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
