package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.testing.Logs;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Collections and arrays in the names of {@link Locked}. */
class LockedCollectionsTest {

    private final AnnotationConfigApplicationContext context = Beans.with(Orders.class);
    private final Orders orders = context.getBean(Orders.class);
    private final Holdfast holdfast = context.getBean(Holdfast.class);
    private final LockTemplate locks = context.getBean(LockTemplate.class);

    @AfterEach
    void close() {
        context.close();
    }

    public record Order(long id) {}

    static class Orders {

        @Locked(all = "order:#{#ids}", onBusy = OnBusy.THROW)
        public <T> T each(Object ids, Supplier<T> work) {
            return work.get();
        }

        @Locked(all = "#{#names}")
        public <T> T withoutPrefix(List<String> names, Supplier<T> work) {
            return work.get();
        }

        @Locked(all = {"#{#shop}:order:#{#orders.![id]}:state", "shop:#{#shop}"})
        public <T> T projected(String shop, List<Order> orders, Supplier<T> work) {
            return work.get();
        }

        @Locked("order:#{#ids}")
        public <T> T inValue(Object ids, Supplier<T> work) {
            return work.get();
        }

        @Locked(all = "seat:#{#rows}:#{#columns}")
        public <T> T twoCollections(List<Integer> rows, List<Integer> columns, Supplier<T> work) {
            return work.get();
        }

        @Locked(all = "order:#{#ids}")
        public <T> Mono<T> reactive(List<Integer> ids, Mono<T> work) {
            return work;
        }

        @Locked(all = "order:#{#ids}")
        public <T> CompletableFuture<T> later(List<Integer> ids, CompletableFuture<T> work) {
            return work;
        }
    }

    /** Those of the names that are locked. */
    private Supplier<List<String>> taken(String... names) {
        return () -> Arrays.stream(names)
                .filter(name -> !holdfast.inspector().holders(Kind.LOCK, name).isEmpty())
                .toList();
    }

    @Test
    void inAllEachElementIsLocked() {
        Supplier<List<String>> taken = taken("order:1", "order:2", "order:3", "order:[1, 2]");
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            for (Object ids : List.of(
                    List.of(2, 1, 2),
                    Set.of(1L, 2L),
                    new long[] {1, 2},
                    new String[] {"1", "2"},
                    Optional.of(List.of(1, 2)))) {
                assertThat(orders.each(ids, taken)).containsExactly("order:1", "order:2");
                assertThat(taken.get()).isEmpty();
            }
            assertThat(logs.warnings()).isEmpty();
        }
    }

    @Test
    void theOtherPartsOfTheNameAndTheOtherNamesStay() {
        Supplier<List<String>> taken = taken("eu:order:1:state", "eu:order:2:state", "shop:eu");
        assertThat(orders.projected("eu", List.of(new Order(1), new Order(2)), taken))
                .hasSize(3);
        assertThat(orders.projected("eu", List.of(), taken)).containsExactly("shop:eu");
        assertThatThrownBy(() -> orders.projected(null, List.of(new Order(1)), taken))
                .hasMessageContaining("#{#shop} in '#{#shop}:order:#{#orders.![id]}:state' is null");
    }

    @Test
    void oneBusyElementKeepsTheCallOut() throws InterruptedException {
        List<Integer> ids = IntStream.rangeClosed(1, 30).boxed().toList();
        try (LockLease second = holdfast.lock("order:2").acquire()) {
            assertThatThrownBy(() -> orders.each(ids, () -> "ran"))
                    .isInstanceOf(BusyException.class)
                    .hasMessageContaining("and 20 more was busy");
            assertThat(second.isHeld()).isTrue();
        }
    }

    @Test
    void withAnEmptyCollectionTheMethodRuns() {
        assertThat(orders.each(List.of(), taken("order:", "order:[]"))).isEmpty();
        assertThat(orders.each(new long[0], () -> "ran")).isEqualTo("ran");
        assertThat(orders.reactive(List.of(), Mono.just("ran")).block()).isEqualTo("ran");
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = orders.later(List.of(), work);
        work.complete("ran");
        assertThat(result).isCompletedWithValue("ran");
        assertThat(new TransactionTemplate(new Transactions())
                        .<String>execute(status -> orders.each(List.of(), () -> "ran")))
                .isEqualTo("ran");
    }

    @Test
    void futuresAndReactiveResultsHoldEachElement() {
        Supplier<List<String>> taken = taken("order:1", "order:2");
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = orders.later(List.of(1, 2), work);
        assertThat(taken.get()).hasSize(2);
        work.complete("done");
        assertThat(result).isCompletedWithValue("done");
        assertThat(orders.reactive(List.of(1, 2), Mono.fromSupplier(taken)).block())
                .hasSize(2);
        await().until(taken::get, List::isEmpty);
    }

    @Test
    void nestedCallsReenterTheElementsAndLeaveThemHeld() {
        List<String> afterwards = orders.each(List.of(1, 2), () -> {
            assertThat(orders.each(List.of(2, 3), taken("order:2", "order:3"))).hasSize(2);
            assertThat(orders.inValue(1, () -> locks.isLocked("order:2"))).isTrue();
            return List.of("order:1", "order:2", "order:3").stream()
                    .filter(locks::isLocked)
                    .toList();
        });
        assertThat(afterwards).containsExactly("order:1", "order:2");
        assertThat(HeldLeases.all()).isEmpty();
    }

    @Test
    void aLostElementPreventsTheCommit() {
        TransactionTemplate transaction = new TransactionTemplate(new Transactions());
        assertThatThrownBy(() -> transaction.execute(status -> orders.each(List.of(1, 2), () -> {
                    LockLease second = locks.lease("order:2").orElseThrow();
                    holdfast.inspector().forceRelease(new Subject(Kind.LOCK, "order:2"), "test");
                    await().until(() -> !second.isHeld());
                    return "ran";
                })))
                .isInstanceOf(LeaseLostException.class);
    }

    @Test
    void anElementWithoutAValueOrATextOfItsOwnIsRefused() {
        assertThatThrownBy(() -> orders.each(Arrays.asList(1, null), () -> "ran"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("@Locked on ", "an element of #{#ids} in 'order:#{#ids}' is null");
        assertThatThrownBy(() -> orders.each(List.of(new Object()), () -> "ran"))
                .hasMessageContainingAll("differs from object to object", "#{#ids.![id]}");
        assertThatThrownBy(() -> orders.each(null, () -> "ran")).hasMessageContaining("is null");
    }

    @Test
    void anEmptyElementIsLockedLikeAnyOther() {
        assertThat(orders.each(List.of("", "1"), taken("order:", "order:1"))).hasSize(2);
    }

    @Test
    void aBlankElementWithoutAPrefixIsLockedInBrackets() {
        assertThat(orders.withoutPrefix(List.of("", " ", "1"), taken("[]", "[ ]", "1", "[1]")))
                .containsExactly("[]", "[ ]", "1");
    }

    @Test
    void tooManyElementsAreRefusedAndTheOuterCallStillReleases() {
        int[] ids = IntStream.rangeClosed(1, 100_002).toArray();
        assertThatThrownBy(() -> orders.reactive(
                                List.of(1),
                                orders.reactive(Arrays.stream(ids).boxed().toList(), Mono.just("ran")))
                        .block())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("@Locked on ", "the number of locks");
        await().until(taken("order:1")::get, List::isEmpty);
    }

    @Test
    void anIterableThatIsNoCollectionStaysOneName() {
        Path path = Path.of("may", "report");
        assertThat(orders.each(path, taken("order:" + path, "order:may"))).containsExactly("order:" + path);
    }

    @Test
    void inValueACollectionStaysOneLockAndWarnsOnce() {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            assertThat(orders.inValue(1, taken("order:1"))).hasSize(1);
            assertThat(logs.warnings()).isEmpty();
            for (int i = 0; i < 2; i++)
                assertThat(orders.inValue(List.of(1, 2), taken("order:1", "order:[1, 2]")))
                        .containsExactly("order:[1, 2]");
            assertThat(logs.warnings())
                    .singleElement()
                    .asString()
                    .contains("Orders.inValue", "'order:#{#ids}'", "move the name from value to all");
        }
    }

    @Test
    void twoCollectionsStayOneLockAndWarnOnce() {
        try (Logs logs = Logs.of("dev.holdfast.spring")) {
            for (int i = 0; i < 2; i++)
                assertThat(orders.twoCollections(List.of(1, 2), List.of(3), taken("seat:1:3", "seat:[1, 2]:[3]")))
                        .containsExactly("seat:[1, 2]:[3]");
            assertThat(logs.warnings()).singleElement().asString().contains("only one collection in each name");
        }
    }
}
