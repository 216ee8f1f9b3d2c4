package dev.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaAdviceTest {

    private static Optional<Finding> advice(String... info) {
        return ServerCheck.replicas(ServerInfo.of(List.of(info)));
    }

    @ParameterizedTest
    @CsvSource({"role:master, is off", "min_slaves_good_slaves:1, is on"})
    void oneReplicaGetsANoteThatNamesBothRisks(String line, String state) {
        Finding finding = advice("connected_slaves:1", line).orElseThrow();
        assertThat(finding.level()).isEqualTo(Finding.Level.NOTE);
        assertThat(finding.text()).contains(state, "split brain", "after a failover");
        assertThat(finding.remedy()).contains("second replica").doesNotContain("CONFIG SET");
    }

    @Test
    void theSettingIsAdvisedWithTwoReplicas() {
        assertThat(advice("connected_slaves:2").orElseThrow().remedy()).contains("CONFIG SET min-replicas-to-write 1");
    }

    @Test
    void thereIsNoNoteWithoutReplicasOrWithTwoAndTheSetting() {
        assertThat(advice("connected_slaves:0")).isEmpty();
        assertThat(advice("connected_slaves:2", "min_slaves_good_slaves:2")).isEmpty();
    }
}
