package dev.holdfast.redis;

import dev.holdfast.lock.ConnectionStatus;
import dev.holdfast.lock.spi.Copies;
import dev.holdfast.lock.spi.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The connection to Redis that this library needs: running scripts and receiving messages. Safe for use by many
 * threads; only {@link #subscribe} and {@link #close} block.
 *
 * <p>Stages fail with {@link dev.holdfast.lock.BackendUnavailableException} if the command was certainly not
 * executed, with {@link dev.holdfast.lock.OutcomeUnknownException} if it may have been, and with {@link
 * ScriptMissingException} if the server does not know the digest. A transport never sends a command twice.
 */
public interface RedisTransport extends AutoCloseable {

    /**
     * Runs a script by its digest (EVALSHA). The reply is a flat list of text.
     *
     * @param script the script
     * @param keys the script's {@code KEYS}
     * @param args the script's {@code ARGV}
     * @return the script's reply, as flat text
     */
    CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args);

    /**
     * Runs a script by its text (EVAL), on the connection that {@link #evalsha} uses.
     *
     * @param script the script
     * @param keys the script's {@code KEYS}
     * @param args the script's {@code ARGV}
     * @return the script's reply, as flat text
     */
    CompletionStage<List<String>> eval(Script script, List<String> keys, List<String> args);

    /**
     * Runs a script by its text and waits, by {@code WAIT} or {@code WAITAOF}, until this and earlier writes on the
     * same connection are replicated as requested, or the timeout expires. The connection serves only such waits, so
     * that they delay no other command.
     *
     * @param script the script
     * @param keys the script's {@code KEYS}
     * @param args the script's {@code ARGV}
     * @param wanted how many replicas, and whether disks, have to confirm
     * @param timeout in whole milliseconds. If many scripts wait, the stage may take twice as long, plus the command
     *     timeout
     * @return fails with {@link UnsupportedOperationException} if this transport cannot wait for replication
     */
    default CompletionStage<Waited> evalThenWait(
            Script script, List<String> keys, List<String> args, Copies wanted, Duration timeout) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this transport cannot wait for replication"));
    }

    /**
     * Subscribes to a channel until the subscription or the transport is closed. Blocks until the server has confirmed.
     * After a reconnect the transport subscribes again by itself.
     *
     * @param channel the channel's name
     * @param messages receives each message, in order, on a thread that must not be blocked
     * @param resumed runs each time the subscription is restored after a gap, in which messages may have been lost. A
     *     wrapper has to pass this object on unchanged: a lock client also learns of reconnects through it
     * @return ends the subscription when it is closed
     * @throws dev.holdfast.lock.BackendUnavailableException if the server is unreachable or refuses the channel. The channels of
     *     this library are retried in the background instead while the server is busy or out of memory
     */
    Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed);

    /** {@return the server's version and capabilities} */
    ServerTraits server();

    /**
     * {@return whether there is a connection for commands, as far as this client knows; no I/O} A transport that does
     * not know returns {@link ConnectionStatus#CONNECTED}.
     */
    default ConnectionStatus connectionStatus() {
        return ConnectionStatus.CONNECTED;
    }

    /**
     * {@return the servers behind this transport that accept writes, each as a transport of its own} Needed for data
     * that each server keeps for itself, such as its list of keys or of subscribers. For a cluster these are the
     * currently known primaries, in a stable order; otherwise this transport alone. The transports run scripts only,
     * follow no redirections, and end with this transport. Does not block.
     */
    default List<RedisTransport> nodes() {
        return List.of(this);
    }

    /**
     * {@return the thread that writes the commands of all callers, such as an event loop} What callers ask before that thread
     * gets to it may share one command, whatever its keys. Empty if there is no such thread, if it is not known yet, and for a
     * cluster. Does not block, and the tasks must not.
     */
    default Optional<Executor> writer() {
        return Optional.empty();
    }

    /**
     * Drops the connection, which then reconnects. Called when replies no longer match requests. Commands in flight
     * fail with an unknown outcome.
     */
    void reset();

    /** Closes what this transport has opened. Idempotent. */
    @Override
    void close();
}
