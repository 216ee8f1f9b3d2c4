package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.Recorder;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ServerClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Breaks what the plan says, and writes down from when to when. */
final class Breaker {

    private final Crew crew;
    private final SetUp setUp;
    private final Servers servers;
    private final String lock;
    private final @Nullable ServerClock clock;
    private final Recorder history;
    private Duration ahead = Duration.ZERO;

    /**
     * @param lock whose server fails
     * @param clock that of the servers, if it can be set
     */
    Breaker(Crew crew, SetUp setUp, Servers servers, String lock, @Nullable ServerClock clock, Recorder history) {
        this.crew = crew;
        this.setUp = setUp;
        this.servers = servers;
        this.lock = lock;
        this.clock = clock;
        this.history = history;
    }

    /** Returns when the fault is over. */
    void inflict(Plan.Step step) throws IOException, InterruptedException {
        Fault fault = step.fault();
        Crew.Member victim = crew.chosen(step.choice());
        Duration jump = jump(step.choice());
        long number = fault == Fault.CLOCK ? jump.toMillis() : fault.sparesServers() ? victim.number() : 0;
        history.add(Run.WHO, What.BREAKS, fault.toString(), number, fault.text());
        String done = switch (fault) {
            case KILL ->
                "client %d was killed while it held locks; client %d replaced it"
                        .formatted(victim.number(), crew.replace(victim).number());
            case PAUSE -> {
                crew.pause(victim, step.lasts());
                yield "client %d was paused for %d ms while it held locks, and then wrote"
                        .formatted(victim.number(), step.lasts());
            }
            case CUT -> {
                for (Cable cable : victim.cables()) cable.cut();
                yield "the connections of client " + victim.number() + " were reset";
            }
            case PARTITION -> {
                victim.cables().forEach(cable -> cable.silence(true));
                TimeUnit.MILLISECONDS.sleep(step.lasts());
                victim.cables().forEach(cable -> cable.silence(false));
                yield "client %d was partitioned for %d ms".formatted(victim.number(), step.lasts());
            }
            case SLOW, RESTART -> throw new IllegalArgumentException("a fault of the mild phase only");
            case CRASH -> fail(step, true);
            case FREEZE -> fail(step, false);
            case CLOCK -> set(jump);
        };
        history.add(Run.WHO, What.MENDS, fault.toString(), number, done);
    }

    /** Kills or stops a server, until another has taken over or its time is over. */
    private String fail(Plan.Step step, boolean killed) throws InterruptedException {
        LocalRedis server = servers.primaryOf(lock, step.choice());
        Optional<LocalRedis> next = servers.fail(server, killed);
        if (next.isEmpty() || !killed) TimeUnit.MILLISECONDS.sleep(step.lasts());
        servers.recover(server, killed);
        String which = switch (setUp) {
            case QUORUM -> "quorum member " + server.port();
            case SENTINEL -> "the primary " + server.port();
            case CLUSTER -> "the primary " + server.port() + " of one shard";
            default -> "the server";
        };
        String what = which + (killed ? " was killed, " : " was paused");
        if (next.isPresent()) {
            String end = killed ? "rejoined as its replica" : "resumed, unaware of the failover";
            return what + (killed ? "" : ", ") + next.get().port() + " took over, and the old one " + end;
        }
        if (!killed) return what + " for " + step.lasts() + " ms";
        String kept = setUp == SetUp.QUORUM ? " empty after %d ms" : " after %d ms from its AOF";
        return what + "and restarted" + kept.formatted(step.lasts());
    }

    /** A few leases forward, or up to an hour back. */
    private static Duration jump(int choice) {
        return choice % 2 == 0 ? Duration.ofMillis(3 * Run.LEASE_MILLIS) : Duration.ofMillis(-3_600L * choice);
    }

    private String set(Duration jump) {
        if (clock == null) {
            throw new IllegalStateException("the server clock cannot be set");
        }
        ahead = ahead.plus(jump);
        clock.set(ahead);
        return "the server clock was set %s by %d s"
                .formatted(jump.isNegative() ? "back" : "forward", jump.abs().toSeconds());
    }
}
