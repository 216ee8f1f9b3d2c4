package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.Credentials;
import dev.holdfast.rig.Ports;
import io.lettuce.core.RedisURI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which connections send a password unencrypted. */
@Tag("long")
class RedisUrisTest {

    @ParameterizedTest
    @CsvSource({
        "true, redis://:secret@redis.example",
        "true, redis://ann:secret@192.0.2.1:6379",
        "true, redis://ann:secret@[2001:db8::1]:6379",
        "true, redis-sentinel://:secret@192.0.2.1:26379/0#mymaster",
        "false, redis://redis.example",
        "false, rediss://:secret@redis.example",
        "false, redis://:secret@localhost",
        "false, redis://ann:secret@127.0.0.1:6379",
        "false, redis://ann:secret@127.1.2.3:6379",
        "false, redis://ann:secret@[::1]:6379"
    })
    void aPasswordInPlainTextIsNoticed(boolean notified, String uri) {
        assertThat(RedisUris.exposesPassword(parsed(uri))).isEqualTo(notified);
    }

    @Test
    void aSuppliedPasswordIsExposedWithoutTls() {
        RedisURI uri = parsed("redis://redis.example");
        UriCredentials.set(uri, () -> new Credentials("ann", "secret"));
        assertThat(RedisUris.exposesPassword(uri)).isTrue();
    }

    @Test
    void aWarningIsLoggedBeforeAPasswordIsSentUnencrypted() {
        try (Logs logs = Logs.of("dev.holdfast.redis")) {
            LettuceTransport.Builder builder = LettuceTransport.builder("redis://ann:canary-7f3a@" + Ports.NO_HOST);
            assertThatThrownBy(builder::connect).isInstanceOf(BackendUnavailableException.class);
            assertThat(logs.warnings())
                    .singleElement()
                    .asString()
                    .contains("password", "rediss:", Ports.NO_HOST + ":6379");
            assertThat(logs.inFull().toString()).doesNotContain("canary-7f3a");
        }
    }

    private static RedisURI parsed(String uri) {
        return RedisUris.read(uri).get(0);
    }
}
