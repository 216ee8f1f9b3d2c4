package dev.holdfast.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.http.HttpEntity;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.reactive.function.server.EntityResponse;
import reactor.core.Fuseable;
import reactor.core.publisher.Mono;

/** What Spring's compiler for native images is told. */
class HoldfastRuntimeHintsTest {

    @ParameterizedTest
    @ValueSource(
            classes = {
                Fuseable.class,
                Mono.class,
                HttpEntity.class,
                EntityResponse.class,
                ReactiveTransaction.class,
                TransactionSynchronizationManager.class
            })
    void nativeImagesFindTheTypesThatEnableACheck(Class<?> type) {
        RuntimeHints hints = new RuntimeHints();
        new HoldfastRuntimeHints().registerHints(hints, getClass().getClassLoader());
        assertThat(RuntimeHintsPredicates.reflection().onType(type)).accepts(hints);
    }

    @Test
    void nativeImagesHaveAllScripts() throws IOException {
        RuntimeHints hints = new RuntimeHints();
        SpringFactoriesLoader.forResourceLocation("META-INF/spring/aot.factories")
                .load(RuntimeHintsRegistrar.class)
                .stream()
                .filter(HoldfastRuntimeHints.class::isInstance)
                .forEach(each -> each.registerHints(hints, getClass().getClassLoader()));
        Resource[] scripts = new PathMatchingResourcePatternResolver().getResources("classpath*:dev/holdfast/**/*.lua");
        assertThat(scripts).isNotEmpty().allSatisfy(script -> {
            String path = script.getURL().toString().replaceFirst(".*/(dev/holdfast/)", "$1");
            assertThat(RuntimeHintsPredicates.resource().forResource(path)).accepts(hints);
        });
    }
}
