package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.redis.StoreOperation.Step;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The scripts and the store in memory give the same answers and send the same messages, after every short sequence of
 * operations by three clients on one name. So what is shown with the one is true of the other.
 *
 * <p>Each sequence begins with an acquisition, because the other operations do nothing to a name that nobody has. {@code
 * -Dholdfast.exploration.operations=5} sets the length; each operation more makes some 20 times as many sequences. Of two clients
 * that want the same, the second comes after the first.
 */
@Tag("long")
class StoresAgreeTest {

    private static final int LENGTH = Integer.getInteger("holdfast.exploration.operations", 0);

    /** How many sequences run at a time. */
    private static final int BATCH = 2000;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "CROWD.*")
    void everyShortSequenceIsAnsweredAlike(Owners owners) throws InterruptedException {
        int length = LENGTH > 0 ? LENGTH : owners.usualOperations();
        List<List<Step>> sequences = sequences(owners, length);
        runOnBoth(owners, sequences);
        System.out.printf("%s: all %d sequences of %d operations%n", owners, sequences.size(), length);
    }

    /** All clients queue in random order. Then they poll, leave, yield and let their leases expire. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "CROWD.*")
    void longQueuesAreAnsweredAlike(Owners owners) throws InterruptedException {
        Random random = new Random(1);
        StoreOperation[] operations = StoreOperation.values();
        List<List<Step>> sequences = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            List<Step> steps = new ArrayList<>();
            for (int client = 0; client < owners.clients(); client++)
                steps.add(new Step(client, StoreOperation.ACQUIRE));
            Collections.shuffle(steps, random);
            for (int more = 0; more < 12; more++) {
                // Mostly one of the first, since most operations need the holder.
                int client = steps.get(random.nextInt(random.nextBoolean() ? 2 : owners.clients()))
                        .client();
                steps.add(new Step(client, operations[random.nextInt(operations.length)]));
                steps.add(new Step(random.nextInt(owners.clients()), StoreOperation.ACQUIRE));
            }
            sequences.add(steps);
        }
        runOnBoth(owners, sequences);
    }

    private static void runOnBoth(Owners owners, List<List<Step>> sequences) throws InterruptedException {
        VirtualTime time = new VirtualTime();
        try (LeaseStore memory = new InMemoryLeaseStore(time);
                LeaseStore redis = RedisLeaseStore.owning(
                        ClientLibrary.chosen().connect(RedisServer.shared().uri(), Duration.ofSeconds(30)))) {
            StoreRecorder expected = new StoreRecorder(memory, owners, () -> time.advance(Duration.ofMillis(3)));
            StoreRecorder actual = new StoreRecorder(redis, owners, StoresAgreeTest::threeMillisPass);
            for (int i = 0; i < sequences.size(); i += BATCH) {
                List<List<Step>> batch = sequences.subList(i, Math.min(sequences.size(), i + BATCH));
                compare(batch, owners, expected.run(batch), actual.run(batch));
            }
        }
    }

    private static void compare(
            List<List<Step>> batch, Owners owners, List<StoreHistory> expected, List<StoreHistory> actual) {
        for (int i = 0; i < batch.size(); i++)
            assertThat(actual.get(i).text(owners.areExclusive()))
                    .as(batch.get(i).toString())
                    .isEqualTo(expected.get(i).text(owners.areExclusive()));
    }

    private static List<List<Step>> sequences(Owners owners, int operations) {
        List<List<Step>> all = List.of(List.of(new Step(0, StoreOperation.ACQUIRE)));
        for (int length = 1; length < operations; length++) {
            List<List<Step>> longer = new ArrayList<>();
            for (List<Step> each : all)
                for (int client : owners.nextAfter(each))
                    for (StoreOperation operation : StoreOperation.values()) {
                        List<Step> more = new ArrayList<>(each);
                        more.add(new Step(client, operation));
                        longer.add(List.copyOf(more));
                    }
            all = longer;
        }
        return all;
    }

    private static void threeMillisPass() {
        try {
            Thread.sleep(3);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
