package dev.holdfast.lock.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Many names are mapped to few groups. */
class NameGroupsTest {

    @Test
    void theGroupIsThePartBeforeTheFirstColon() {
        NameTagger tagger = NameTagger.beforeColon();
        assertThat(tagger.tag("orders:42:7")).isEqualTo("orders");
        assertThat(tagger.tag("nightly")).isEqualTo("nightly");
    }

    @Test
    void manyNamesStayWithinTheLimitOfGroups() {
        List<String> made = new ArrayList<>();
        NameGroups<String> groups = new NameGroups<>(((NameTagger) name -> name).capped(3), tag -> {
            made.add(tag);
            return tag;
        });
        Set<String> found = new HashSet<>();
        for (int round = 0; round < 2; round++) for (int i = 0; i < 100_000; i++) found.add(groups.of("name " + i));
        assertThat(found).containsExactlyInAnyOrder("name 0", "name 1", "name 2", "other");
        assertThat(made).containsExactly("name 0", "name 1", "name 2", "other");
        assertThat(groups.all()).hasSize(4);
        assertThat(groups.names()).isPositive().isLessThanOrEqualTo(4096);
    }

    @Test
    void idsWithoutAColonDoNotUseUpTheGroups() {
        NameTagger tagger = MeterOptions.defaults().cappedTagger();
        assertThat(tagger.tag("s3-sync")).isEqualTo("s3-sync");
        Set<String> groups = new HashSet<>();
        for (int i = 0; i < 1000; i++) groups.add(tagger.tag("order-" + i));
        assertThat(groups).hasSize(20).contains("other");
        assertThat(Stream.of("report", "s3-sync", "invoices:7", "v2:7").map(tagger::tag))
                .containsExactly("report", "s3-sync", "invoices", "v2");
    }

    @Test
    void aPrefixThatOnlySaysLockIsSkipped() {
        NameTagger tagger = MeterOptions.defaults().cappedTagger();
        assertThat(Stream.of("lock:order:42", "locks:invoice-7", "job-lock:default:s3-sync", "order-lock:alice")
                        .map(tagger::tag))
                .containsExactly("order", "invoice", "s3-sync", "order-lock");
    }

    @Test
    void aSegmentWithAnAtSignIsNoGroup() {
        NameTagger tagger = MeterOptions.defaults().cappedTagger();
        assertThat(Stream.of(
                                "lock:ann@example.com",
                                "ann1@example.com",
                                "ann@example.com:cart",
                                "user:ann@example.com",
                                "lock:cart:ann@example.com",
                                "lock:daily.report")
                        .map(tagger::tag))
                .containsExactly("lock", "other", "other", "user", "cart", "daily.report");
    }

    @Test
    void idsBehindAPrefixStayInTheGroupOfThePrefix() {
        NameTagger tagger = MeterOptions.defaults().cappedTagger();
        assertThat(Stream.of("lock:42", "lock:", "lock::a", "lock:f81d4fae-7dec-11d0-a765-00a0c91e6bf6")
                        .map(tagger::tag))
                .containsOnly("lock");
        Set<String> groups = new HashSet<>();
        for (int i = 1; i < 200; i++) groups.add(tagger.tag("lock:" + "x".repeat(i)));
        assertThat(groups).hasSize(51).contains("lock").doesNotContain("other");
    }

    @Test
    void aTaggerThatWasSetMayUseAllGroupsForNamesWithDigits() {
        NameTagger tagger =
                MeterOptions.defaults().withTagger(NameTagger.beforeColon()).cappedTagger();
        for (int i = 0; i < 100; i++) assertThat(tagger.tag("shard-" + i)).isEqualTo("shard-" + i);
    }

    @Test
    void aTaggerThatThrowsOrReturnsNothingMeansOther() {
        NameTagger bad = name -> {
            if (name.equals("null")) return null;
            if (name.equals("blank")) return " ";
            throw new IllegalStateException("a fault of the test's tagger");
        };
        NameTagger capped = bad.capped(10);
        assertThat(List.of(capped.tag("null"), capped.tag("blank"), capped.tag("x")))
                .containsOnly("other");
    }

    @Test
    void limitsOutOfRangeAreRejected() {
        assertThatThrownBy(() -> NameTagger.beforeColon().capped(0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("most")
                .hasMessageContaining("0");
        assertThatThrownBy(() -> MeterOptions.defaults().withMostGroups(-1)).hasMessageContaining("mostGroups");
        assertThatThrownBy(() -> MeterOptions.defaults().withTagger(null)).hasMessageContaining("tagger");
        assertThatThrownBy(() -> MeterOptions.defaults().withObjectives(java.time.Duration.ZERO))
                .hasMessageContaining("objectives");
    }
}
