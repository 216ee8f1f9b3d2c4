package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.spi.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The templates lock several names together. */
@Timeout(60)
class SeveralNamesTest {

    private static final List<String> BOTH = List.of("b", "a", "b");

    @AutoClose
    private final AnnotationConfigApplicationContext context = Beans.with(Accounts.class);

    private final Holdfast holdfast = context.getBean(Holdfast.class);
    private final Accounts accounts = context.getBean(Accounts.class);
    private final LockTemplate locks = context.getBean(LockTemplate.class);
    private final ReactiveLockTemplate reactive = new ReactiveLockTemplate(holdfast);

    static class Accounts {
        @Locked(value = "#{#name}", onBusy = OnBusy.THROW)
        public List<String> blocking(String name, Supplier<List<String>> work) {
            return work.get();
        }

        @Locked(value = "#{#name}", onBusy = OnBusy.THROW)
        public Mono<List<String>> reactive(String name, Supplier<List<String>> work) {
            return Mono.fromSupplier(work);
        }
    }

    private List<String> taken() {
        return Stream.of("a", "b")
                .filter(name -> !holdfast.inspector().holders(Kind.LOCK, name).isEmpty())
                .toList();
    }

    @Test
    void innerMethodsReenterEachLock() {
        List<String> inside = locks.callAll(BOTH, leases -> {
            assertThat(leases).containsOnlyKeys("a", "b");
            assertThat(locks.lease("b")).containsSame(leases.get("b"));
            accounts.blocking("a", this::taken);
            return accounts.blocking("b", this::taken);
        });
        assertThat(inside).containsExactly("a", "b");
        assertThat(taken()).isEmpty();
    }

    @Test
    void aCallReleasesOnlyWhatItAddedEvenIfItFails() {
        locks.run("a", () -> {
            assertThatThrownBy(() -> locks.callAll(BOTH, leases -> {
                        throw new IOException("held " + taken());
                    }))
                    .hasMessage("held [a, b]");
            assertThat(taken()).containsExactly("a");
        });
    }

    @Test
    void oneBusyLockRunsNothing() throws InterruptedException {
        try (LockLease other = holdfast.lock("b").acquire()) {
            assertThat(locks.tryRunAll(BOTH, Duration.ZERO, other::release)).isFalse();
            assertThatThrownBy(() -> locks.callAll(BOTH, Duration.ZERO, leases -> "ran"))
                    .isInstanceOf(BusyException.class);
            assertThatThrownBy(reactive.monoAll(BOTH, Duration.ZERO, leases -> Mono.just("ran"))::block)
                    .isInstanceOf(BusyException.class);
            assertThatThrownBy(reactive.fluxAll(BOTH, Duration.ZERO, leases -> Flux.just("ran"))::blockLast)
                    .isInstanceOf(BusyException.class);
        }
        assertThat(locks.tryRunAll(BOTH, Duration.ofSeconds(30), () -> locks.assertLocked("a")))
                .isTrue();
    }

    @Test
    void noNamesNeedNoLockAndTooManyAreRefused() {
        assertThat(locks.tryRunAll(List.of(), Duration.ZERO, () -> {})).isTrue();
        assertThat(reactive.monoAll(List.of(), leases -> Mono.just(leases.size()))
                        .block())
                .isZero();
        List<String> many =
                IntStream.rangeClosed(0, 100_000).mapToObj(id -> "order:" + id).toList();
        assertThatThrownBy(() -> locks.runAll(many, () -> {})).hasMessageContaining("the number of locks");
    }

    @Test
    void innerReactiveMethodsReenterEachLock() {
        Flux<List<String>> calls = reactive.fluxAll(
                BOTH,
                leases -> Flux.fromIterable(leases.keySet()).concatMap(name -> accounts.reactive(name, this::taken)));
        assertThat(calls.collectList().block()).containsExactly(List.of("a", "b"), List.of("a", "b"));
        assertThat(locks.tryRunAll(BOTH, Duration.ofSeconds(30), () -> {})).isTrue();
    }

    @Test
    void theLossOfOneLockStopsReactiveWork() {
        Mono<Object> call = reactive.monoAll(BOTH, leases -> {
            holdfast.inspector().forceRelease(Subject.lock("b"), "test");
            return Mono.never();
        });
        assertThatThrownBy(call::block).isInstanceOf(LeaseLostException.class);
    }
}
