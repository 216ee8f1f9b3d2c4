package dev.holdfast.redis;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Copies;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts on a transport: by digest, or by text if the server does not know the digest. Each request carries a
 * number that its reply must repeat, so a reply that belongs to another request is never accepted. Safe for use by
 * many threads; does not block.
 */
public final class ScriptRunner {

    /** Shared by all runners, because several may use one connection and could receive each other's replies. */
    private static final AtomicLong REQUESTS = new AtomicLong();

    /** The channel is a key here, so that it decides where the script runs. */
    private static final Script SEND = Script.of(
                    "message_send",
                    "local reply = redis.pcall('PUBLISH', KEYS[1], ARGV[1])"
                            + " return {type(reply) == 'table' and 'refused' or 'sent', ARGV[2]}")
            .naming(0, 0);

    /** How long nothing is sent after a refusal: this user may not. */
    private static final long SILENCE = Duration.ofMinutes(1).toNanos();

    private final RedisTransport transport;
    private volatile @Nullable Long refusedAt;

    /**
     * Creates a runner.
     *
     * @param transport sends the scripts; not closed by this object
     */
    public ScriptRunner(RedisTransport transport) {
        this.transport = transport;
    }

    /**
     * Runs a script. The script finds the request's number as its last argument, and returns it as the last element of
     * its reply.
     *
     * @param script the script
     * @param keys the script's {@code KEYS}
     * @param args the script's {@code ARGV}
     * @return the reply without the number, at least one element. Fails with {@link
     *     dev.holdfast.lock.BackendUnavailableException} if the script was certainly not executed, and with {@link
     *     OutcomeUnknownException} if it may have been
     */
    public CompletionStage<List<String>> run(Script script, List<String> keys, List<String> args) {
        List<String> numbered = withRequestNumber(args);
        String request = numbered.get(args.size());
        CompletableFuture<List<String>> answer = new CompletableFuture<>();
        transport.evalsha(script, keys, numbered).whenComplete((reply, failure) -> {
            if (failure == null) acceptReply(answer, script, request, reply);
            else if (Futures.cause(failure) instanceof ScriptMissingException) sendText(answer, script, keys, numbered);
            else fail(answer, script, keys, numbered, Futures.cause(failure));
        });
        return answer;
    }

    /**
     * As {@link #run}, and then waits until the script's writes are replicated as requested; see {@link
     * RedisTransport#evalThenWait}.
     *
     * @param script the script
     * @param keys the script's {@code KEYS}
     * @param args the script's {@code ARGV}
     * @param wanted how many replicas, and whether disks, have to confirm
     * @param timeout in whole milliseconds
     * @return the reply, and how many have confirmed
     */
    public CompletionStage<Waited> runThenWait(
            Script script, List<String> keys, List<String> args, Copies wanted, Duration timeout) {
        List<String> numbered = withRequestNumber(args);
        CompletableFuture<Waited> answer = new CompletableFuture<>();
        transport.evalThenWait(script, keys, numbered, wanted, timeout).whenComplete((waited, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(Futures.cause(failure));
                return;
            }
            CompletableFuture<List<String>> reply = new CompletableFuture<>();
            acceptReply(reply, script, numbered.get(args.size()), waited.answer());
            reply.whenComplete((scriptReply, mismatch) -> {
                if (mismatch == null) answer.complete(new Waited(scriptReply, waited.reached()));
                else answer.completeExceptionally(mismatch);
            });
        });
        return answer;
    }

    private static List<String> withRequestNumber(List<String> args) {
        List<String> numbered = new ArrayList<>(args.size() + 1);
        numbered.addAll(args);
        numbered.add(Long.toString(REQUESTS.incrementAndGet(), Character.MAX_RADIX));
        return numbered;
    }

    private void sendText(
            CompletableFuture<List<String>> answer, Script script, List<String> keys, List<String> numbered) {
        String request = numbered.get(numbered.size() - 1);
        transport.eval(script, keys, numbered).whenComplete((reply, failure) -> {
            if (failure == null) acceptReply(answer, script, request, reply);
            else fail(answer, script, keys, numbered, Futures.cause(failure));
        });
    }

    /**
     * Handles a refusal. Some scripts are sent once more, without their first line:
     *
     * <ul>
     *   <li>All, if the server does not know such a line: it was replaced by an older one.
     *   <li>Those that only read, if the server refuses writes: then it refuses each script with a first line. They are not
     *     sent in that form at first, because a server that has become a replica must keep refusing them: its data may be
     *     long out of date.
     * </ul>
     */
    private void fail(
            CompletableFuture<List<String>> answer,
            Script script,
            List<String> keys,
            List<String> numbered,
            Throwable cause) {
        boolean isOlder = ServerErrors.isOfUnknownFirstLine(cause);
        if (!isOlder && (!script.isReadOnly() || !ServerErrors.isWriteRefusal(cause))) {
            answer.completeExceptionally(cause);
            return;
        }
        run(script.withoutShebangLine(), keys, numbered.subList(0, numbered.size() - 1))
                .whenComplete((reply, failure) -> {
                    if (failure == null) answer.complete(reply);
                    else answer.completeExceptionally(Futures.cause(failure));
                });
    }

    /**
     * Sends a message that a script could not send, because its service confines scripts to the channels of their own slot.
     * If this is refused too, its reader asks.
     *
     * @param message the channel, a space and the text
     */
    private void send(String message) {
        Long refused = refusedAt;
        if (refused != null && TimeSource.system().nanos() - refused < SILENCE) return;
        int space = message.indexOf(' ');
        run(SEND, List.of(message.substring(0, space)), List.of(message.substring(space + 1)))
                .thenAccept(reply -> refusedAt =
                        reply.get(0).equals("sent") ? null : TimeSource.system().nanos());
    }

    private void acceptReply(
            CompletableFuture<List<String>> answer, Script script, String request, List<String> reply) {
        List<String> parts = reply.size() == 1 ? List.of(reply.get(0).split(" ")) : reply;
        int last = parts.size() - 1;
        String[] lines = last < 1 ? new String[0] : parts.get(last).split("\n");
        if (lines.length > 0 && lines[0].equals(request)) {
            answer.complete(parts.subList(0, last));
            for (int i = 1; i < lines.length; i++) send(lines[i]);
            return;
        }
        try {
            // Every later reply on this connection would be shifted, too.
            transport.reset();
        } finally {
            answer.completeExceptionally(new OutcomeUnknownException(
                    "the reply to " + script + " belongs to another request; the connection was dropped", null));
        }
    }
}
