package dev.holdfast.counter.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.holdfast.counter.spi.RegionStore.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Regions that count, tell each other, and forget, at random: what each of them knows. */
@Tag("long")
class KnowledgeTest {

    private static final String[] REGIONS = {"africa", "asia", "europe"};

    /** One region's server: the row in which it counts, and what it was told. */
    private static final class Server {

        private final String region;
        private Row row;
        private Knowledge known = Knowledge.NOTHING;

        private Server(String region, long id) {
            this.region = region;
            row = new Row(id, region, 0, 0);
        }

        private Knowledge all() {
            return known.with(row, row.id());
        }

        private long value() {
            return all().count(region, 0).value();
        }

        private void restart(long id) {
            known = all();
            row = new Row(id, region, 0, 0);
        }
    }

    /** Without lost data the regions agree on the exact sum, however often servers are started again. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void regionsAgreeOnTheExactSum(long seed) {
        Random random = new Random(seed);
        List<Server> servers = new ArrayList<>();
        for (String region : REGIONS) servers.add(new Server(region, 1));
        long sum = 0;
        for (int step = 2; step < 2_000; step++) {
            Server one = servers.get(random.nextInt(3));
            Server other = servers.get(random.nextInt(3));
            switch (random.nextInt(20)) {
                case 0 -> one.restart(step);
                case 1, 2, 3, 4, 5, 6 ->
                    other.known = other.known.merge(Knowledge.of(one.all().toString()));
                default -> {
                    int amount = random.nextInt(10);
                    boolean less = random.nextInt(3) == 0;
                    Row row = one.row;
                    one.row = new Row(
                            row.id(),
                            row.region(),
                            row.plus() + (less ? 0 : amount),
                            row.minus() + (less ? amount : 0));
                    sum += less ? -amount : amount;
                }
            }
        }
        Knowledge all = Knowledge.NOTHING;
        for (Server server : servers) all = all.merge(server.all());
        assertThat(all.count("europe", 0).value()).isEqualTo(sum);
        for (Server server : servers) {
            server.known = server.known.merge(all).merge(all);
            assertThat(server.value()).isEqualTo(sum);
            assertThat(server.all().toString().lines().count())
                    .as("lines for three regions")
                    .isLessThanOrEqualTo(3 * (Knowledge.ROWS + 1));
        }
    }

    /** With additions alone, servers that are put back to an old state make no region count backwards, or too much. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void restoredServersMakeNobodyCountBackwardsOrTooMuch(long seed) {
        Random random = new Random(seed);
        List<Server> servers = new ArrayList<>();
        List<Knowledge> backups = new ArrayList<>();
        for (String region : REGIONS) {
            servers.add(new Server(region, 1));
            backups.add(Knowledge.NOTHING);
        }
        long sum = 0;
        for (int step = 2; step < 3_000; step++) {
            int number = random.nextInt(3);
            Server one = servers.get(number);
            Server other = servers.get(random.nextInt(3));
            switch (random.nextInt(60)) {
                case 0 -> backups.set(number, one.all());
                case 1 -> {
                    one.known = backups.get(number);
                    one.row = new Row(step, one.region, 0, 0);
                }
                case 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 -> {
                    long before = other.value();
                    other.known = other.known.merge(one.all());
                    assertThat(other.value()).isGreaterThanOrEqualTo(before);
                }
                default -> {
                    one.row = new Row(one.row.id(), one.region, one.row.plus() + 1, 0);
                    sum++;
                }
            }
            assertThat(one.value()).isLessThanOrEqualTo(sum);
        }
        assertThat(servers.get(0).value()).as("of " + sum).isPositive();
    }

    @Test
    void mergingIsTheSameInAnyOrder() {
        Knowledge a = Knowledge.of("1 5 0 7 asia\n2 4 1 7 asia\n");
        Knowledge b = Knowledge.of("1 6 0 3 asia\n9 1 1 3 europe\n");
        Knowledge c = Knowledge.of("2 3 2 8 asia\n9 2 0 5 europe\n");
        String merged = "1 6 0 8 asia\n2 4 2 8 asia\n9 2 1 5 europe\n";
        assertThat(a.merge(b).merge(c)).hasToString(merged);
        assertThat(c.merge(b.merge(a))).hasToString(merged);
        assertThat(b.merge(c).merge(a).merge(b)).hasToString(merged);
        assertThat(Knowledge.of(merged)).hasToString(merged);
    }

    @Test
    void aBaseContainsTheRowsUpToItsLastOne() {
        Knowledge base = Knowledge.of("<5 100 10 7 asia\n6 1 0 7 asia\n");
        assertThat(base.merge(Knowledge.of("3 50 0 1 asia\n"))).hasToString(base.toString());
        assertThat(base.merge(Knowledge.of("3 50 0 1 asia\n5 60 0 1 asia\n"))
                        .count("asia", 0)
                        .value())
                .as("that one knows more")
                .isEqualTo(110 - 10 + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "1 2 3 asia", "1 -2 0 1 asia", "1 2 -3 1 asia", "1 2 3 4 ", "<< 1 2 3 4 asia"})
    void otherTextIsRefused(String line) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Knowledge.of("1 2 3 4 asia\n" + line))
                .withMessageContaining(line);
    }
}
