package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Action;
import dev.holdfast.bench.subject.Gate;
import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Subject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;

/** One thread that acquires locks, or tries to. */
public final class LockTrials {

    private LockTrials() {}

    /** Acquires free locks one after the other. Only the acquisition is timed, not the release. */
    public static Trial acquire(Subject subject, TrialContext context) throws Exception {
        Library library = context.connect(subject);
        // New servers of a quorum do not vote at once.
        library.lock(context.name()).run();
        List<Gate> gates = Operation.many(Operation.OWN, context.name(), library::lock);
        return time -> {
            Histogram times = new Histogram(3);
            long end = System.nanoTime() + time.toNanos();
            for (int turn = 0; System.nanoTime() - end < 0; turn++) {
                Gate gate = gates.get(turn % gates.size());
                long begin = System.nanoTime();
                Gate.Held hold = gate.acquire();
                times.recordValue(System.nanoTime() - begin);
                hold.release();
            }
            return new Sample().withLatencies(times);
        };
    }

    /** Tries to acquire a lock that another thread of the same client holds. */
    public static Trial tryOwn(Subject subject, TrialContext context) {
        Library library = context.connect(subject);
        return tryHeld(context, library, library);
    }

    /** Tries to acquire a lock that another client holds. */
    public static Trial tryOther(Subject subject, TrialContext context) {
        return tryHeld(context, context.connect(subject), context.connect(subject));
    }

    private static Trial tryHeld(TrialContext context, Library library, Library holder) {
        String name = context.name();
        Gate tried = library.lock(name);
        Gate held = holder.lock(name);
        Action attempt = () -> {
            if (tried.tryAcquire().isPresent()) throw new IllegalStateException("a held lock was free");
        };
        return new WhileHeld(held, new Load(List.of(attempt), context.meter()));
    }

    private record WhileHeld(Gate lock, Trial trial) implements Trial {

        @Override
        public Sample run(Duration time) throws Exception {
            return holding(() -> trial.run(time));
        }

        @Override
        public Slices.Count count(Duration time) throws Exception {
            return holding(() -> trial.count(time));
        }

        private <T> T holding(Callable<T> work) throws Exception {
            Gate.Held hold = lock.acquire();
            try {
                return work.call();
            } finally {
                hold.release();
            }
        }
    }
}
