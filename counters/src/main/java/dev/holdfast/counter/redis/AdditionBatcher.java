package dev.holdfast.counter.redis;

import dev.holdfast.counter.spi.Answer;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.ScriptRunner;
import dev.holdfast.redis.internal.ErrorReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Sends additions that leave a counter's expiry as it is, and need no session. Each is a command of its own, sent at
 * once, until many commands are under way: then the next ones would only wait behind them, and additions to different
 * counters are sent together.
 *
 * <p>A sharding proxy rejects a command with keys on several shards in its own words. Such an error may also follow execution,
 * so the additions could not be sent again. Hence none are combined before the server has accepted a probe that changes nothing.
 *
 * <p>Thread-safe. Invariant: as long as an addition waits, the probe or {@link #ALONE} commands are in flight, whose replies send
 * it.
 */
final class AdditionBatcher {

    private static final Script ADD = Verb.PLAIN_ADD.orCommand("INCRBY", 1);
    private static final Script ADD_EACH = Script.load(AdditionBatcher.class, "counter_add_each.lua");

    /** So many commands are under way before additions are put together: more than there usually are blocked threads. */
    private static final int ALONE = 64;

    /** Most additions in a command. The server does nothing else during the tens of microseconds that they take. */
    private static final int MOST = 100;

    /** So many keys are almost certainly not all on one shard. */
    private static final int PROBE_KEYS = 32;

    /** How long additions are sent alone after a rejected probe. */
    private static final long BETWEEN_PROBES = Duration.ofMinutes(10).toNanos();

    private enum Sharing {
        UNTESTED,
        PROBING,
        ACCEPTED,
        REJECTED
    }

    private record Addition(String name, String key, String delta, CompletableFuture<Answer> answer) {}

    private final RedisTransport transport;
    private final ScriptRunner runner;
    private final Queue<Addition> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger underWay = new AtomicInteger();

    /** Calls of {@link #sendWaiting} that are not served yet. The thread that raises it from zero serves them all. */
    private final AtomicInteger sendRequests = new AtomicInteger();

    private final AtomicReference<Sharing> sharing = new AtomicReference<>(Sharing.UNTESTED);
    private volatile long rejectedAt;

    AdditionBatcher(RedisTransport transport, ScriptRunner runner) {
        this.transport = transport;
        this.runner = runner;
    }

    CompletionStage<Answer> add(String name, long number) {
        String key = Keys.of(name, "count");
        String delta = Long.toString(number);
        if ((waiting.isEmpty() && underWay.get() < ALONE) || !mayShare(number)) return counted(() -> alone(key, delta));
        Addition addition = new Addition(name, key, delta, new CompletableFuture<>());
        waiting.add(addition);
        // The last answer may have arrived before the addition was in the queue.
        sendWaiting();
        return addition.answer;
    }

    /**
     * The keys of a cluster's script have to be in one slot. And the shared script must not fail half-way: it undoes an addition
     * by its negative, which 0 and the smallest number do not have.
     */
    private boolean mayShare(long number) {
        return number != -number
                && !transport.server().cluster()
                && (sharing.get() != Sharing.REJECTED || isProbeDue());
    }

    private boolean isProbeDue() {
        return TimeSource.system().nanos() - rejectedAt >= BETWEEN_PROBES;
    }

    private CompletionStage<Answer> alone(String key, String delta) {
        return runner.run(ADD, List.of(key), List.of("0", delta)).thenApply(reply -> {
            boolean ofCommand = reply.size() == 1;
            return ofCommand ? new Answer.Done(Long.parseLong(reply.get(0)), true) : Verb.answer(reply);
        });
    }

    private <T> CompletionStage<T> counted(Supplier<CompletionStage<T>> command) {
        underWay.incrementAndGet();
        CompletionStage<T> answer = Futures.ask(command);
        answer.whenComplete((value, failure) -> {
            underWay.decrementAndGet();
            if (!waiting.isEmpty()) sendWaiting();
        });
        return answer;
    }

    /** A command that fails at once calls this again, which must not grow the stack. */
    private void sendWaiting() {
        if (sendRequests.getAndIncrement() > 0) return;
        try {
            for (int served = 1; served > 0; served = sendRequests.addAndGet(-served))
                while (!waiting.isEmpty() && underWay.get() < ALONE && sharing.get() != Sharing.PROBING) sendNext();
        } catch (Throwable e) {
            // Memory is short. The next call or reply sends what waits.
            sendRequests.set(0);
            throw e;
        }
    }

    private void sendNext() {
        if (sharing.get() == Sharing.ACCEPTED) send(take());
        else if (sharing.get() == Sharing.REJECTED && !isProbeDue()) take().forEach(this::sendAlone);
        else probe(waiting.element().name);
    }

    private List<Addition> take() {
        List<Addition> batch = new ArrayList<>();
        while (batch.size() < MOST && !waiting.isEmpty()) batch.add(waiting.remove());
        return batch;
    }

    /** Names keys that start like a real one, so that ACL patterns cover them. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the failure
    private void probe(String name) {
        sharing.set(Sharing.PROBING);
        List<String> keys = IntStream.range(0, PROBE_KEYS)
                .mapToObj(i -> Keys.of(name + i, "count"))
                .toList();
        Futures.ask(() -> runner.run(ADD_EACH, keys, Collections.nCopies(PROBE_KEYS, "")))
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        sharing.set(Sharing.ACCEPTED);
                    } else if (ErrorReply.rejectsCommand(failure)) {
                        rejectedAt = TimeSource.system().nanos();
                        sharing.set(Sharing.REJECTED);
                    } else {
                        failWaiting(Futures.cause(failure));
                    }
                    sendWaiting();
                });
    }

    /** The server is unavailable. These additions were not sent, so their callers may retry. */
    private void failWaiting(Throwable cause) {
        Throwable notSent = cause instanceof OutcomeUnknownException
                ? BackendUnavailableException.transientFailure("not sent to Redis, which does not reply", cause)
                : cause;
        List<Addition> failed = new ArrayList<>();
        while (!waiting.isEmpty()) failed.add(waiting.remove());
        sharing.set(Sharing.UNTESTED);
        for (Addition each : failed) each.answer.completeExceptionally(notSent);
    }

    private void send(List<Addition> batch) {
        List<String> keys = batch.stream().map(Addition::key).toList();
        List<String> deltas = batch.stream().map(Addition::delta).toList();
        counted(() -> runner.run(ADD_EACH, keys, deltas)).whenComplete((sums, failure) -> {
            boolean rejected = failure != null && ErrorReply.rejectsCommand(failure);
            // After an unknown error the script may have run, and a repetition would add twice.
            boolean notRun = rejected && !ErrorReply.is(failure, ErrorReply.Kind.UNKNOWN);
            if (rejected) sharing.compareAndSet(Sharing.ACCEPTED, Sharing.UNTESTED);
            for (int i = 0; i < batch.size(); i++) {
                Addition each = batch.get(i);
                if (failure != null && !notRun) each.answer.completeExceptionally(failure);
                else if (notRun || sums.get(i).equals("-")) sendAlone(each);
                else each.answer.complete(new Answer.Done(Long.parseLong(sums.get(i)), true));
            }
        });
    }

    private void sendAlone(Addition addition) {
        Futures.forward(Futures.ask(() -> alone(addition.key, addition.delta)), addition.answer);
    }
}
