package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Workshop;
import dev.holdfast.examples.demo.orders.Order;
import dev.holdfast.examples.demo.worker.FromWorker;
import dev.holdfast.examples.demo.worker.FromWorker.OrderRequest;
import dev.holdfast.examples.demo.worker.FromWorker.Ready;
import dev.holdfast.examples.demo.worker.ToWorker.Deal;
import dev.holdfast.examples.demo.worker.ToWorker.Setup;
import dev.holdfast.examples.demo.worker.Worker;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** All workers of a run. Passes their messages to the dealer and the run state. */
final class Crew {

    private static final int STEP_MILLIS = 20;
    private static final int SECONDS_TO_START = 60;
    private static final long MILLIS_TO_END = 30_000;
    private static final long MILLIS_TO_EXIT = 2_000;

    /** The exit code after SIGKILL. The signal came from outside, so it is a fault to survive and no failure of the worker. */
    private static final int KILLED = 128 + 9;

    /** One worker JVM, as the coordinator sees it. */
    record Member(int number, ChildJvm jvm) implements Dealer.Recipient {

        @Override
        public void deal(int thread, List<Order> orders) {
            try {
                jvm.send(new Deal(thread, orders));
            } catch (IOException dead) {
                // When its output ends, the dealer gives the orders to other workers.
            }
        }

        /** How the ending process ended; null if it did so normally. */
        private @Nullable String failure() {
            try {
                return jvm.waitFor(MILLIS_TO_EXIT) && jvm.exitCode() != 0 ? jvm.exitReport() : null;
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return null;
            }
        }

        @Override
        public String toString() {
            return "worker " + number;
        }
    }

    private final List<Member> members = new ArrayList<>();
    private final Map<String, String> targets = new ConcurrentHashMap<>();
    private final RunState runState;
    private final Dealer dealer;
    private final CountDownLatch working;

    Crew(int size, RunState runState, Dealer dealer) {
        this.runState = runState;
        this.dealer = dealer;
        this.working = new CountDownLatch(size);
    }

    /** Starts the workers. */
    void start(List<Setup> setups, Workshop workshop) throws IOException {
        for (Setup setup : setups) {
            ChildJvm jvm = workshop.start("worker-" + setup.worker(), Worker.class);
            jvm.send(setup);
            members.add(new Member(setup.worker(), jvm));
            runState.started(setup.worker(), jvm.pid());
        }
        for (Member member : members) {
            member.jvm.listen(FromWorker.class, message -> received(member, message), () -> ended(member));
        }
    }

    /** Returns when all process orders. */
    void awaitReady() throws InterruptedException, DemoException {
        for (Member member : members) {
            String problem = member + " did not start";
            for (int step = 0; runState.stateOf(member.number).equals("starting"); step++) {
                if (member.jvm.waitFor(STEP_MILLIS)) throw new DemoException(problem + ": " + member.jvm.exitReport());
                if (step * STEP_MILLIS > SECONDS_TO_START * 1_000)
                    throw new DemoException(problem + " within " + SECONDS_TO_START + " s");
            }
        }
    }

    private void received(Member worker, FromWorker message) {
        if (message instanceof Ready ready) targets.put("worker-" + worker.number, ready.meters());
        runState.received(worker.number, message);
        if (message instanceof OrderRequest request) dealer.request(worker, request.thread());
    }

    /** The last message of the worker has been read: it has ended or is ending. */
    private void ended(Member worker) {
        targets.remove("worker-" + worker.number);
        runState.ended(worker.number, worker.failure());
        dealer.died(worker);
        working.countDown();
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    /** The addresses where the meters of the running workers can be read, by the names of these. */
    Map<String, String> targets() {
        return Map.copyOf(targets);
    }

    /** Waits for the end of all workers; false if one is still running after this time. */
    boolean awaitEnd(long millis) throws InterruptedException {
        return working.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Lets the workers finish their orders, and reports each that ended badly. */
    Finding finish() throws InterruptedException {
        dealer.close();
        awaitEnd(MILLIS_TO_END);
        List<String> bad = new ArrayList<>();
        for (Member worker : members) {
            if (!worker.jvm.waitFor(MILLIS_TO_EXIT)) {
                worker.jvm.kill();
                bad.add(worker + " did not exit");
            } else if (worker.jvm.exitCode() != 0 && worker.jvm.exitCode() != KILLED) {
                bad.add(worker + " exited unexpectedly with " + worker.jvm.exitReport());
            }
        }
        if (dealer.unfinished() > 0) bad.add(dealer.unfinished() + " batches of orders were not finished");
        return new Finding("all orders processed", bad.isEmpty(), "by " + members.size() + " workers", bad);
    }
}
