package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;

/** When {@code holdfast.patience} counts as set, which turns failing fast off even for the default value. */
@Tag("long")
final class PatiencePropertyTest {

    private static Holdfast.Builder builderFor(Object value) {
        List<Holdfast.Builder> builders = new ArrayList<>();
        Map<String, Object> properties =
                Map.of("holdfast.uri", RedisServer.shared().uri(), "holdfast.patience", value);
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("patience", properties)))
                .withBean(HoldfastCustomizer.class, () -> builders::add)
                .run(context -> assertThat(context).hasNotFailed());
        return builders.get(0);
    }

    @Test
    void anEmptyValueIsUnset() {
        for (String value : List.of("", "${holdfast-test.undefined:}"))
            assertThat(builderFor(value)).extracting("patience").isNull();
    }

    @Test
    void theDefaultValueIsSetAsTextOrAsADuration() {
        for (Object value : List.of("10s", Duration.ofSeconds(10)))
            assertThat(builderFor(value)).extracting("patience").isEqualTo(Duration.ofSeconds(10));
    }
}
