package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs many short sequences of operations on one store, each on a name of its own, and notes what comes back. */
final class StoreRecorder {

    private final LeaseStore store;
    private final Owners owners;
    private final Runnable passes;
    private List<StoreHistory> histories = List.of();
    private int batches;
    private CountDownLatch heard = new CountDownLatch(0);

    /** @param passes lets a few milliseconds pass on the store's clock */
    StoreRecorder(LeaseStore store, Owners owners, Runnable passes) {
        this.store = store;
        this.owners = owners;
        this.passes = passes;
        for (int i = 0; i < owners.listening(); i++) store.subscribe(Owners.client(i), new Listener(Owners.client(i)));
    }

    /** All at once: the first operation of each sequence, then the second of each, and so on. */
    List<StoreHistory> run(List<List<StoreOperation.Step>> sequences) throws InterruptedException {
        histories = sequences.stream().map(each -> new StoreHistory()).toList();
        batches++;
        int[][] numbers = new int[sequences.size()][owners.clients()];
        for (int step = 0; step < sequences.get(0).size(); step++) {
            List<CompletionStage<?>> sent = new ArrayList<>();
            for (int i = 0; i < sequences.size(); i++)
                sent.add(send(sequences.get(i).get(step), batches + " " + i, numbers[i]));
            for (int i = 0; i < sequences.size(); i++) histories.get(i).answered(answer(sent.get(i)));
            passes.run();
        }
        awaitMessages();
        return histories;
    }

    private CompletionStage<?> send(StoreOperation.Step step, String name, int[] numbers) {
        OwnerId owner = owners.owner(step.client(), numbers[step.client()]);
        if (step.operation().changesOwner()) numbers[step.client()]++;
        return step.operation().send(store, name, owner, owners.owner(step.client(), numbers[step.client()]));
    }

    private StoreHistory history(String name) {
        return histories.get(Integer.parseInt(name.substring(name.indexOf(' ') + 1)));
    }

    private static Object answer(CompletionStage<?> sent) {
        try {
            return sent.toCompletableFuture().join();
        } catch (CompletionException refusal) {
            return refusal.getCause().getClass().getSimpleName();
        }
    }

    /** Each client gets one more message, behind all others. */
    private void awaitMessages() throws InterruptedException {
        heard = new CountDownLatch(owners.listening());
        for (int i = 0; i < owners.listening(); i++) store.tellInUse("all", owners.owner(i, 0));
        assertThat(heard.await(30, TimeUnit.SECONDS))
                .as("all messages have arrived")
                .isTrue();
    }

    private final class Listener implements GrantListener {

        private final String client;

        Listener(String client) {
            this.client = client;
        }

        @Override
        public void granted(String name, OwnerId owner, long grant) {
            history(name).heard(client, "granted ", owner, grant);
        }

        /** Only the move to the front: whether a claim is reported, and which time, depends on the speed of the test. */
        @Override
        public void isNext(String name, OwnerId owner, Duration claim) {
            if (claim.compareTo(Duration.ofSeconds(1)) <= 0) history(name).heard(client, "at the front ", owner, 0);
        }

        @Override
        public void wanted(String name, OwnerId owner, OwnerId by, boolean waits) {
            history(name).heard(client, "wanted by " + by.text() + " ", owner, 0);
        }

        @Override
        public void inUse(String name, OwnerId owner) {
            heard.countDown();
        }

        @Override
        public void resumed() {}
    }
}
