package dev.holdfast.lock.fence;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import java.util.concurrent.CompletionStage;

/**
 * A fence gate: checks fencing tokens in front of a resource. After it has admitted a token for a resource, it refuses
 * every smaller one. The same token is admitted any number of times.
 *
 * <p>{@link #admit} alone tells what was true a moment ago. If no write may follow a newer holder's write, check and
 * write must be one step: {@link InMemoryFenceGate#run}, {@link JdbcFenceGate#admit} or {@code RedisFenceGate.run}. Use
 * this interface for resources that have such a step of their own behind the gate, such as a server that handles one
 * request for a resource at a time.
 *
 * <p>For data in Redis, call {@code RedisFenceGate.over(holdfast.transport()).run(resource, token, commands)}. If the data is in
 * another Redis than the lock, open a second {@code Holdfast} on that server, and pass its {@code transport()}.
 *
 * <p>For a resource that only one JVM writes to, create one {@code new InMemoryFenceGate()}, and make each write inside its
 * {@code run(resource, token, action)}.
 *
 * <p>Safe for use by many threads.
 */
public interface FenceGate {

    /**
     * Admits the holder of this token, or refuses it. Remembers the token if it is the newest. Blocks until the gate
     * has answered, also when the thread is interrupted (the interrupt flag stays set).
     *
     * @param resource the name of what is written to: not blank, at most 512 bytes in UTF-8, no control characters
     * @param token the {@linkplain dev.holdfast.lock.LockLease#fencingToken() fencing token} of the lease; positive
     * @throws StaleTokenException if a newer token was admitted before; nothing has changed
     * @throws BackendUnavailableException if the gate could not be asked; nothing has changed
     * @throws OutcomeUnknownException if the gate did not answer; it may have remembered the token, which is harmless:
     *     the call can safely be repeated
     */
    void admit(String resource, long token);

    /**
     * As {@link #admit}, without blocking. The stage fails with what {@code admit} throws.
     *
     * @param resource as for {@code admit}
     * @param token as for {@code admit}
     * @return a stage that completes when this is done
     */
    CompletionStage<Void> admitAsync(String resource, long token);
}
