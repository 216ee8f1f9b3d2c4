package dev.holdfast.counter;

import dev.holdfast.counter.spi.Answer;
import dev.holdfast.counter.spi.Operation;
import dev.holdfast.lock.internal.Futures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The counter of one name; its calls are sent by the name's {@link CommandPipeline}. */
final class StoredCounter implements AtomicCounter {

    private final String name;
    private final CounterOptions options;
    private final CounterEngine engine;
    private final @Nullable Securing securing;

    StoredCounter(String name, CounterOptions options, CounterEngine engine) {
        this.name = name;
        this.options = options;
        this.engine = engine;
        securing = Securing.of(name, options, engine);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CounterOptions options() {
        return options;
    }

    @Override
    public long get() {
        return await(new Operation.Get(), Answer.Done::value);
    }

    @Override
    public CompletionStage<Long> getAsync() {
        return submit(new Operation.Get(), Answer.Done::value);
    }

    @Override
    public void set(long value) {
        await(new Operation.Set(value), Answer.Done::value);
    }

    @Override
    public CompletionStage<Void> setAsync(long value) {
        return submit(new Operation.Set(value), done -> null);
    }

    @Override
    public long getAndSet(long value) {
        return await(new Operation.Set(value), Answer.Done::value);
    }

    @Override
    public CompletionStage<Long> getAndSetAsync(long value) {
        return submit(new Operation.Set(value), Answer.Done::value);
    }

    @Override
    public long add(long delta) {
        return await(Operation.Add.of(delta), Answer.Done::value);
    }

    @Override
    public CompletionStage<Long> addAsync(long delta) {
        return submit(Operation.Add.of(delta), Answer.Done::value);
    }

    @Override
    public long getAndAdd(long delta) {
        return await(Operation.Add.of(delta), done -> done.value() - delta);
    }

    @Override
    public CompletionStage<Long> getAndAddAsync(long delta) {
        return submit(Operation.Add.of(delta), done -> done.value() - delta);
    }

    @Override
    public boolean compareAndSet(long expected, long update) {
        return await(new Operation.CompareAndSet(expected, update), Answer.Done::changed);
    }

    @Override
    public CompletionStage<Boolean> compareAndSetAsync(long expected, long update) {
        return submit(new Operation.CompareAndSet(expected, update), Answer.Done::changed);
    }

    @Override
    public long updateMax(long value) {
        return await(new Operation.Raise(value), Answer.Done::value);
    }

    @Override
    public CompletionStage<Long> updateMaxAsync(long value) {
        return submit(new Operation.Raise(value), Answer.Done::value);
    }

    @Override
    public long updateMin(long value) {
        return await(new Operation.Lower(value), Answer.Done::value);
    }

    @Override
    public CompletionStage<Long> updateMinAsync(long value) {
        return submit(new Operation.Lower(value), Answer.Done::value);
    }

    @Override
    public long reset() {
        return await(new Operation.Reset(), Answer.Done::value);
    }

    @Override
    public CompletionStage<Long> resetAsync() {
        return submit(new Operation.Reset(), Answer.Done::value);
    }

    @Override
    public boolean expireAfter(Duration expiry) {
        return await(expire(expiry), Answer.Done::changed);
    }

    @Override
    public CompletionStage<Boolean> expireAfterAsync(Duration expiry) {
        return submit(expire(expiry), Answer.Done::changed);
    }

    @Override
    public Optional<Duration> remainingTtl() {
        return engine.steps.await(readTtl());
    }

    @Override
    public CompletionStage<Optional<Duration>> remainingTtlAsync() {
        return engine.steps.async(readTtl());
    }

    private CompletionStage<Optional<Duration>> readTtl() {
        return engine.steps.repeatable("counter \"" + name + '"', () -> engine.store.remainingTtl(name));
    }

    @Override
    public long initialize(long value) {
        return engine.steps.await(beginning(value));
    }

    @Override
    public CompletionStage<Long> initializeAsync(long value) {
        return engine.steps.async(beginning(value));
    }

    private CompletionStage<Long> beginning(long value) {
        return Securing.change(
                securing,
                engine,
                store -> engine.steps
                        .repeatable(
                                "counter \"" + name + '"', () -> store.get().initialize(name, value, options.expiry))
                        .thenApply(answer -> {
                            if (answer instanceof Answer.NotANumber nan)
                                throw new NotANumberException(name, nan.found());
                            return ((Answer.Done) answer).value();
                        }));
    }

    @Override
    public String toString() {
        return "AtomicCounter[" + name + ']';
    }

    private static Operation expire(Duration expiry) {
        return new Operation.Expire(CounterOptions.checkExpiry(expiry));
    }

    private <T> T await(Operation operation, Function<Answer.Done, T> resultOf) {
        Call<T> call = call(true, operation, resultOf);
        return Futures.join(call.securing == null ? call : Securing.after(call));
    }

    private <T> CompletionStage<T> submit(Operation operation, Function<Answer.Done, T> resultOf) {
        Call<T> call = call(false, operation, resultOf);
        return call.securing == null ? call : engine.steps.async(Securing.after(call));
    }

    private <T> Call<T> call(boolean blocking, Operation operation, Function<Answer.Done, T> resultOf) {
        Call<T> call = new Call<>(options, blocking, engine.time.nanos(), operation, resultOf);
        if (operation.changes()) call.securing = securing;
        engine.submit(name, call);
        return call;
    }
}
