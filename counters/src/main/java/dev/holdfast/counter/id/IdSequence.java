package dev.holdfast.counter.id;

import dev.holdfast.counter.Counters;
import dev.holdfast.counter.spi.IdStore.Mode;
import dev.holdfast.lock.spi.Check;
import java.util.concurrent.CompletionStage;

/**
 * Generator of unique 64-bit ids, above zero, for many JVMs.
 *
 * <p>This process leases ids in blocks and returns them locally: an id costs an atomic increment and a look at the clock,
 * and each block one request to the store, sent before the present block is used up. Ids of one sequence object grow; those of several
 * objects or processes are interleaved block by block. A block that is not used up leaves a gap, because the process
 * ended or the answer was lost. With {@link IdOptions#strict()} each id takes one request, without gaps.
 *
 * <p>Create one object for each name and keep it: each holds blocks of its own, and needs no closing. Safe for use by
 * many threads, virtual ones included.
 *
 * <p><b>JavaScript</b> rounds the {@linkplain IdOptions#defaults() default ids}, because they are above 2<sup>53</sup>: a
 * thousand of them can become some 250 different numbers. Send them as text, or use {@link IdOptions#plain()}.
 *
 * <p><b>A process that was copied</b>, as from a snapshot of a function or of a virtual machine, drops the blocks that the
 * original has too: at once if the clocks show that it stood still, otherwise when it has connected anew. Until then both
 * can return the same leased ids. Strict ids are unique from the copy on.
 *
 * <p><b>Failure.</b> None while leased ids last, even if the store is unavailable. After that, within the client's
 * patience: {@link dev.holdfast.lock.BackendUnavailableException}: no id was returned, though a block may be lost;
 * {@link IdsExhaustedException}; {@link dev.holdfast.counter.SettingsMismatchException}: the name has ids of another
 * kind; {@link dev.holdfast.counter.UnexpectedValueException}: the key holds data of another kind; {@link
 * IllegalStateException}: the client is closed. Strict ids fail as an exactly-once {@link
 * dev.holdfast.counter.AtomicCounter} does.
 */
public interface IdSequence {

    /**
     * {@return the sequence of this name, with {@link IdOptions#defaults()}} No I/O.
     *
     * @param counters the client that leases the ids
     * @param name not blank, at most 512 bytes in UTF-8, no control characters
     */
    static IdSequence on(Counters counters, String name) {
        return on(counters, name, IdOptions.defaults());
    }

    /**
     * {@return the sequence of this name} No I/O.
     *
     * @param counters the client that leases the ids
     * @param name not blank, at most 512 bytes in UTF-8 (508 if strict), no control characters
     * @param options the kind of ids, and how many are leased at once
     */
    static IdSequence on(Counters counters, String name, IdOptions options) {
        Check.notNull("counters", counters);
        Check.name("name", name);
        Check.notNull("options", options);
        return options.mode() == Mode.STRICT
                ? new StrictIds(counters, name, options)
                : new LeasedIds(counters, name, options);
    }

    /** {@return the name, the same for everybody who shares it} */
    String name();

    /** {@return the options of this sequence} */
    IdOptions options();

    /** {@return the next id} Blocks only when no leased ids are left; an interrupt does not end the wait. */
    long next();

    /**
     * As {@link #next()}, without blocking. If the stage is cancelled too late, the id is lost.
     *
     * @return a stage that completes with what {@code next} returns
     */
    CompletionStage<Long> nextAsync();
}
