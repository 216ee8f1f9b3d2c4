package dev.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerCheckTest {

    @ParameterizedTest
    @CsvSource({"6.0.20,PROBLEM", "6.2.0,PROBLEM", "6.2.6,PROBLEM", "6.2.7,OK", "6.2.20,OK", "7.0.0,OK"})
    void aServerThatIgnoresMinReplicasInScriptsIsTooOld(String version, Finding.Level expected) {
        ServerInfo info = new ServerInfo(Map.of("redis_version", version));
        assertThat(ServerCheck.version(info).level()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"9.1.0,1,PROBLEM", "9.1.3,1,PROBLEM", "9.1.0,0,OK", "9.0.3,1,OK", "9.1.4,1,OK", "9.1.10,1,OK"})
    void aValkeyClusterThatOneCommandCanStopIsAProblem(String version, String cluster, Finding.Level expected) {
        ServerInfo info = new ServerInfo(Map.of("valkey_version", version, "cluster_enabled", cluster));
        assertThat(ServerCheck.version(info).level()).isEqualTo(expected);
    }
}
