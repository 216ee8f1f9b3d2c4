package dev.holdfast.counter.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.counter.CounterOverflowException;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.SettingsMismatchException;
import dev.holdfast.counter.region.RegionalCount;
import dev.holdfast.counter.region.RegionalCounter;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.counter.spi.RegionStore;
import dev.holdfast.counter.spi.RegionStore.Merge;
import dev.holdfast.counter.spi.RegionStore.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The contract of regional counters on every store. A binding supplies the fixture and further regions. */
@Timeout(120)
public abstract class RegionalCounterContract extends NounContract {

    private Counters client;
    private RegionalCounter europe;
    private RegionalCounter america;
    private RegionalCounter asia;

    /** A store that shares nothing with the fixture's, nor with those of other numbers. */
    protected abstract CounterStore otherRegion(int number);

    @BeforeEach
    final void openRegions() {
        client = client();
        europe = RegionalCounter.on(client, name, "europe");
        america = RegionalCounter.on(clientOf(1), name, "america");
        asia = RegionalCounter.on(clientOf(2), name, "asia");
    }

    private Counters clientOf(int number) {
        return closing(fixture.client(closing(otherRegion(number))).build());
    }

    @Test
    void eachRegionCountsAloneUntilTheyExchange() {
        assertThat(europe.get().value()).isZero();
        assertThat(europe.increment().value()).isEqualTo(1);
        assertThat(europe.add(9).value()).isEqualTo(10);
        assertThat(america.add(-3).value()).isEqualTo(-3);
        assertThat(europe.exchange(america).value()).isEqualTo(7);
        for (RegionalCounter region : List.of(europe, america)) {
            assertThat(region.get().value()).isEqualTo(7);
            assertThat(region.get().regions()).containsOnlyKeys("america", "europe");
            assertThat(region.get().regions().get("europe").value()).isEqualTo(10);
            assertThat(region.get().regions().get("america").value()).isEqualTo(-3);
        }
        assertThat(asia.get().value()).isZero();
    }

    @Test
    void newsCountOnceHoweverOftenAndInWhateverOrderTheyArrive() {
        europe.add(5);
        String old = europe.state();
        europe.add(-2);
        String late = europe.state();
        for (String news : List.of(late, old, late, old))
            assertThat(america.merge(news).value()).isEqualTo(3);
        america.add(10);
        asia.merge(america.state());
        assertThat(asia.merge(europe.state()).value()).as("heard of twice").isEqualTo(13);
        assertThat(europe.exchange(asia).value()).as("by way of a third region").isEqualTo(13);
        assertThat(europe.merge(asia.state()).value())
                .as("its own numbers come back")
                .isEqualTo(13);
        europe.increment();
        assertThat(europe.exchange(america).value()).isEqualTo(14);
        assertThat(america.get().value()).isEqualTo(14);
    }

    @Test
    void eachPartHasTheAgeOfItsLastNews() {
        europe.add(5);
        america.add(7);
        america.exchange(europe);
        pass(Duration.ofMillis(300));
        RegionalCount count = america.get();
        assertThat(count.regions().get("america").age()).isZero();
        assertThat(count.regions().get("europe").age()).isGreaterThanOrEqualTo(Duration.ofMillis(300));
        assertThat(count.age()).isEqualTo(count.regions().get("europe").age());
        asia.merge(america.state());
        assertThat(asia.get().regions().get("europe").age())
                .as("heard of it just now, by way of another region")
                .isGreaterThanOrEqualTo(Duration.ofMillis(300));
        // A stall between the exchange and the read ages the news again.
        await(() -> {
            america.exchange(europe);
            return america.get().age().compareTo(count.age()) < 0;
        });
    }

    @Test
    void nothingIsLostWhileAllCountAndExchange() throws Exception {
        List<RegionalCounter> regions = List.of(europe, america, asia);
        List<CompletableFuture<Boolean>> work = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            RegionalCounter here = regions.get(i % 3);
            RegionalCounter next = regions.get((i + 1) % 3);
            work.add(start(() -> {
                for (int n = 0; n < 50; n++) {
                    here.add(n % 5 == 0 ? -1 : 2);
                    if (n % 10 == 0) here.exchange(next);
                }
                return true;
            }));
        }
        for (CompletableFuture<Boolean> one : work) one.get(60, TimeUnit.SECONDS);
        europe.exchange(america);
        america.exchange(asia);
        europe.exchange(asia);
        for (RegionalCounter region : regions) assertThat(region.get().value()).isEqualTo(6 * (40 * 2 - 10));
    }

    @Test
    void theTextGrowsWithRegionsAndNotWithUpdates() {
        europe.increment();
        america.exchange(europe);
        int lines = (int) america.state().lines().count();
        for (int i = 0; i < 50; i++) {
            europe.increment();
            america.increment();
            america.exchange(europe);
        }
        assertThat(america.state().lines().count()).isLessThanOrEqualTo(lines + 1);
    }

    /** Otherwise a row that ended since the client read the store would be forgotten. */
    @Test
    void aStoreReplacesOnlyWhatItsClientHasRead() {
        RegionStore store = store().regions();
        State first = (State) join(store.add(name, "europe", 5));
        assertThat(merged(store, new Merge("", "", true)).done()).isTrue();
        State next = (State) join(store.add(name, "europe", 2));
        assertThat(next.known())
                .as("the row that has ended")
                .startsWith(first.row().id() + " 5 0 ");
        assertThat(next.row().id()).isGreaterThan(first.row().id());
        assertThat(next.row().plus()).isEqualTo(2);
        assertThat(merged(store, new Merge("", "1 7 0 1 asia\n", false)).done()).isFalse();
        assertThat(((State) join(store.read(name, "europe"))).known()).isEqualTo(next.known());
    }

    private State merged(RegionStore store, Merge merge) {
        return (State) join(store.merge(name, "europe", merge));
    }

    @Test
    void asynchronousMethodsDoTheSame() {
        assertThat(join(europe.incrementAsync()).value()).isEqualTo(1);
        assertThat(join(europe.addAsync(2)).value()).isEqualTo(3);
        assertThat(join(america.mergeAsync(join(europe.stateAsync()))).value()).isEqualTo(3);
        america.add(4);
        assertThat(join(europe.exchangeAsync(america)).value()).isEqualTo(7);
        assertThat(join(america.getAsync()).value()).isEqualTo(7);
    }

    @Test
    void sumsAreExactAndEndAtTheirRange() {
        europe.add(Long.MAX_VALUE - 1);
        assertThat(europe.increment().value()).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(europe::increment)
                .isInstanceOf(CounterOverflowException.class)
                .hasMessageContaining(name);
        assertThat(europe.add(-Long.MAX_VALUE).value()).isZero();
        assertThatThrownBy(() -> europe.add(-1)).isInstanceOf(CounterOverflowException.class);
        america.add((1L << 53) + 1);
        assertThat(america.exchange(europe).value()).isEqualTo((1L << 53) + 1);
        asia.add(Long.MAX_VALUE);
        assertThat(asia.exchange(america).value()).as("the nearest value").isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aStoreCountsForOneRegionOnly() {
        europe.increment();
        RegionalCounter wrong = RegionalCounter.on(client, name, "africa");
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                wrong::increment,
                wrong::get,
                wrong::state,
                () -> wrong.exchange(america),
                () -> america.exchange(wrong)))
            assertThatThrownBy(call)
                    .isInstanceOf(SettingsMismatchException.class)
                    .hasMessageContaining("\"europe\"")
                    .hasMessageContaining("\"africa\"");
        assertThat(europe.get().value()).isEqualTo(1);
    }

    @Test
    void aClosedClientRejectsCalls() {
        client.close();
        assertThatThrownBy(europe::increment).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> america.exchange(europe)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    @DisplayName("names may contain blanks, quotes and letters of any script")
    void namesMayBeAnyText() {
        RegionalCounter here = RegionalCounter.on(client, name + " < 1 2 3 {x}", " 1 2 \u2028 süd-\"west\" ");
        RegionalCounter there = RegionalCounter.on(clientOf(1), here.name(), "<4 5 6 7 \u6771\u4eac");
        here.add(2);
        there.add(3);
        assertThat(there.exchange(here).regions()).containsOnlyKeys(here.region(), there.region());
        assertThat(here.get().value()).isEqualTo(5);
    }

    @Test
    void badArgumentsAreReportedWithParameterAndValue() {
        told("counters", "null", () -> RegionalCounter.on(null, name, "europe"));
        told("name", "\"\"", () -> RegionalCounter.on(client, "", "europe"));
        told("region", "\" \"", () -> RegionalCounter.on(client, name, " "));
        told("region", "null", () -> RegionalCounter.on(client, name, null));
        told("amount", "-9223372036854775808", () -> europe.add(Long.MIN_VALUE));
        told("amount", "-9223372036854775808", () -> europe.addAsync(Long.MIN_VALUE));
        told("other", "null", () -> europe.exchange(null));
        told("other", "\"else\"", () -> europe.exchange(RegionalCounter.on(client, "else", "asia")));
        told("state", "null", () -> europe.merge(null));
        told("state", "\"\"", () -> europe.merge(""));
        told(
                "state",
                "else",
                () -> europe.merge(RegionalCounter.on(client, "else", "europe").state()));
        told("state", "\"1 x\"", () -> europe.merge(europe.state() + "1 x"));
        told("state", "99999", () -> europe.mergeAsync(europe.state() + "1 9999999999999999999 0 1 asia"));
        assertThat(europe.get().value()).isZero();
    }

    private static void told(String parameter, String value, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfAny(IllegalArgumentException.class, NullPointerException.class)
                .hasMessageStartingWith(parameter + " ")
                .hasMessageContaining(value);
    }
}
