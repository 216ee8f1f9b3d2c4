package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.grace.GracePolicy;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerReportTest {

    @ParameterizedTest
    @CsvSource({
        "false, ERR ACL failure in script: User app has no permissions to run the 'info' command",
        "false, =[C]: -1: The user executing the script can't run this command or subcommand",
        "false, ERR Unknown Redis command called from script",
        "false, ERR Unknown command called from script",
        "false, user_script:1: ERR This Redis command is not allowed from script",
        "true, ERR Attempted to access a non local key in a cluster node",
        "true, CROSSSLOT Keys in request don't hash to the same slot",
        "true, OOM command not allowed",
        "true, LOADING Redis is loading the dataset in memory"
    })
    void onlyARefusalOfInfoOrClusterNodesCountsAsAnIdentity(boolean isUnidentified, String error) {
        for (String runId : List.of("", "abc")) {
            ServerReport report = Objects.requireNonNull(
                    ServerReport.of(List.of("grace", "none", runId, runId, "1", "0", "YES", "", "", error)));
            assertThat(report.isUnidentified(GracePolicy.DEFAULT)).isEqualTo(isUnidentified);
        }
    }
}
