package dev.holdfast.counter.redis;

import dev.holdfast.counter.Counters;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One run of random calls on one store, and its transcript. Stores that agree have equal transcripts for equal seeds.
 *
 * <p>All durations are whole hours, so the real time that passes on a server changes no result.
 */
final class SeededRun {

    private static final int CALLS = 100;

    /** Passes with each call, so that no two deadlines are equal. */
    private static final Duration TICK = Duration.ofMillis(10);

    /** Versions and fencing tokens begin at the store's clock in microseconds. Only their order is specified. */
    private static final Pattern TOKEN = Pattern.compile("\\b[1-9]\\d{15}\\b");

    private static final Pattern DURATION = Pattern.compile("PT[-\\d.HMS]+");

    final Counters client;

    /** Goes with the store's clock. */
    final VirtualTime time;

    private final Random random;
    private final Consumer<Duration> server;
    private final List<String> transcript = new ArrayList<>();

    /** {@code server} is notified of all time that passes. */
    SeededRun(Counters client, long seed, VirtualTime time, Consumer<Duration> server) {
        this.client = client;
        this.random = new Random(seed);
        this.time = time;
        this.server = server;
    }

    private void pass(Duration duration) {
        time.advance(duration);
        server.accept(duration);
    }

    /** Repeats a step that makes a random call, and sometimes lets hours pass. */
    void repeat(Runnable step) {
        for (int i = 0; i < CALLS; i++) {
            if (below(8) == 0) {
                Duration pause = Duration.ofHours(pick(1, 1, 1, 2, 3, 25, 50));
                transcript.add(pause + " pass");
                pass(pause);
            }
            step.run();
        }
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    Duration hours() {
        return Duration.ofHours(pick(1, 2, 4, 24));
    }

    @SafeVarargs
    final <T> T pick(T... choices) {
        return choices[below(choices.length)];
    }

    /** One of the last three, or of all if there are fewer. */
    <T> T recent(List<T> choices) {
        return choices.get(choices.size() - 1 - below(Math.min(3, choices.size())));
    }

    /** Records a call with its result or exception. Returns the result, or null after an exception. */
    <T> @Nullable T call(String name, Supplier<T> call, Object... arguments) {
        pass(TICK);
        String line = name + Arrays.toString(arguments) + ": ";
        try {
            T result = call.get();
            transcript.add(line + result);
            return result;
        } catch (RuntimeException e) {
            transcript.add(line + e);
            return null;
        }
    }

    /** As {@link #call}, for an operation of the store itself. */
    <T> @Nullable T request(String name, Supplier<CompletionStage<T>> request, Object... arguments) {
        return call(name, () -> Futures.join(request.get()), arguments);
    }

    /** Has durations rounded to hours, and each token replaced by its rank. */
    List<String> transcript() {
        List<String> tokens = transcript.stream()
                .flatMap(line -> TOKEN.matcher(line).results())
                .map(token -> token.group())
                .distinct()
                .sorted()
                .toList();
        return transcript.stream()
                .map(line -> TOKEN.matcher(line).replaceAll(token -> "#" + tokens.indexOf(token.group())))
                .map(line -> DURATION.matcher(line)
                        .replaceAll(found ->
                                Duration.parse(found.group()).plusMinutes(30).toHours() + " h"))
                .toList();
    }
}
