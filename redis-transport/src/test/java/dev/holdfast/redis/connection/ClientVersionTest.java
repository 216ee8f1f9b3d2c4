package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.holdfast.redis.lettuce.LettuceTransport;
import io.lettuce.core.RedisClient;
import java.lang.reflect.Field;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RedissonClient;
import redis.clients.jedis.Jedis;

class ClientVersionTest {

    private final ClientVersion oldest = new ClientVersion("org.redisson:redisson", 3, 52);

    @ParameterizedTest
    @ValueSource(strings = {"3.51.9", "3.6.0", "2.99.0.RELEASE"})
    void anOlderVersionIsRefusedWithTheOneThatIsNeeded(String version) {
        assertThatIllegalStateException()
                .isThrownBy(() -> oldest.require(version))
                .withMessageContainingAll("org.redisson:redisson 3.52 or later", version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.52.0", "3.100.1", "4.0.0-SNAPSHOT", "main"})
    void aLaterOrUnknownVersionPasses(String version) {
        assertThatCode(() -> oldest.require(version)).doesNotThrowAnyException();
    }

    @Test
    void anOldLettuceIsSentToSixSixAlthoughSixFiveIsAccepted() throws ReflectiveOperationException {
        Field field = LettuceTransport.class.getDeclaredField("FOR_GIVEN_CLIENT");
        field.setAccessible(true);
        ClientVersion lettuce = (ClientVersion) field.get(null);

        assertThatIllegalStateException()
                .isThrownBy(() -> lettuce.require("6.4.2.RELEASE"))
                .withMessageContaining("lettuce-core 6.6 or later");
        assertThatCode(() -> lettuce.require("6.5.5.RELEASE")).doesNotThrowAnyException();
    }

    @Test
    void theVersionIsReadFromTheJarOfEachLibraryAndNoOther() {
        assertThat(oldest.versionOf(RedissonClient.class)).isPresent();
        assertThat(new ClientVersion("redis.clients:jedis", 6, 0).versionOf(Jedis.class))
                .isPresent();
        assertThatIllegalStateException()
                .isThrownBy(() -> new ClientVersion("io.lettuce:lettuce-core", 99, 0).require(RedisClient.class));
        assertThat(oldest.versionOf(RedisClient.class)).isEmpty();
    }
}
