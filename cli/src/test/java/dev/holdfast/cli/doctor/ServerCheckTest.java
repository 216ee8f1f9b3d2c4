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
}
