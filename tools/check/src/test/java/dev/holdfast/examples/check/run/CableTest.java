package dev.holdfast.examples.check.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CableTest {

    @ParameterizedTest
    @CsvSource({
        "redis://localhost, redis://PROXY",
        "localhost:6379, redis://PROXY",
        "valkey://:p@s+s%20@127.0.0.1:7000/2?timeout=1s, redis://:p%40s%2Bs%20@PROXY/2?timeout=1s",
        "redis://user:pass@[::1]:6379, redis://user:pass@PROXY"
    })
    void leadsToASingleServerWithTheSameUserAndParameters(String uri, String forTheClient) {
        assertThat(Cable.canReach(uri)).isTrue();
        try (Cable cable = Cable.to(uri)) {
            assertThat(cable.address()).isEqualTo(forTheClient.replace("PROXY", "127.0.0.1:" + cable.port()));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rediss://localhost",
                "redis://a,b",
                "redis-sentinel://a/0#name",
                "redis-socket:///run/redis.sock"
            })
    void leadsNowhereElse(String uri) {
        assertThat(Cable.canReach(uri)).isFalse();
    }
}
