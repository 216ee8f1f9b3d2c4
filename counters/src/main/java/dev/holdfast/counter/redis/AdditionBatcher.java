package dev.holdfast.counter.redis;

import dev.holdfast.counter.spi.Answer;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.ScriptRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Sends additions that leave a counter's expiry as it is, and need no session. Each is a command of its own, sent at
 * once, until many commands are under way: then the next ones would only wait behind them, and additions to different
 * counters are sent together.
 *
 * <p>Thread-safe. Invariant: as long as an addition waits, there are {@link #ALONE} commands under way, whose answers send
 * it.
 */
final class AdditionBatcher {

    private static final Script ADD = Verb.PLAIN_ADD.orCommand("INCRBY", 1);
    private static final Script ADD_EACH = Script.load(AdditionBatcher.class, "counter_add_each.lua");

    /** So many commands are under way before additions are put together: more than there usually are blocked threads. */
    private static final int ALONE = 64;

    /** Most additions in a command. The server does nothing else during the tens of microseconds that they take. */
    private static final int MOST = 100;

    private static final Pattern KEY_REFUSED = Pattern.compile("Redis refused: (NOPERM|CROSSSLOT) ");

    private record Addition(String key, String delta, CompletableFuture<Answer> answer) {}

    private final RedisTransport transport;
    private final ScriptRunner runner;
    private final Queue<Addition> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger underWay = new AtomicInteger();

    AdditionBatcher(RedisTransport transport, ScriptRunner runner) {
        this.transport = transport;
        this.runner = runner;
    }

    CompletionStage<Answer> add(String name, long number) {
        String key = Keys.of(name, "count");
        String delta = Long.toString(number);
        if (waiting.isEmpty() && underWay.get() < ALONE || !mayShare(number)) return counted(() -> alone(key, delta));
        Addition addition = new Addition(key, delta, new CompletableFuture<>());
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
        return number != -number && !transport.server().cluster();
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

    private void sendWaiting() {
        while (underWay.get() < ALONE) {
            List<Addition> batch = new ArrayList<>();
            while (batch.size() < MOST) {
                Addition next = waiting.poll();
                if (next == null) break;
                batch.add(next);
            }
            if (batch.isEmpty()) return;
            send(batch);
        }
    }

    private void send(List<Addition> batch) {
        List<String> keys = batch.stream().map(Addition::key).toList();
        List<String> deltas = batch.stream().map(Addition::delta).toList();
        counted(() -> runner.run(ADD_EACH, keys, deltas)).whenComplete((sums, failure) -> {
            boolean refused = failure != null && isRefusalOfAKey(Futures.cause(failure));
            for (int i = 0; i < batch.size(); i++) {
                Addition each = batch.get(i);
                if (failure != null && !refused) each.answer.completeExceptionally(failure);
                else if (refused || sums.get(i).equals("-"))
                    Futures.forward(Futures.ask(() -> alone(each.key, each.delta)), each.answer);
                else each.answer.complete(new Answer.Done(Long.parseLong(sums.get(i)), true));
            }
        });
    }

    /**
     * Whether the server refused the keys before the script began. After any other error, as that of a proxy, the script may have
     * run, and a repetition would add twice.
     */
    private static boolean isRefusalOfAKey(Throwable cause) {
        return cause instanceof BackendUnavailableException
                && KEY_REFUSED.matcher(String.valueOf(cause.getMessage())).lookingAt();
    }
}
