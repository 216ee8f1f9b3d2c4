package dev.holdfast.spring.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.spring.HoldfastMethods;
import dev.holdfast.spring.Idempotent;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.result.method.annotation.RequestMappingHandlerMapping;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** An annotation that cannot work stops the start. */
class IdempotentStartTest {

    private final ReactiveWebApplicationContextRunner withoutBoot = new ReactiveWebApplicationContextRunner()
            .withBean(Holdfast.class, Holdfast::inMemory)
            .withBean("requestMappingHandlerMapping", RequestMappingHandlerMapping.class)
            .withUserConfiguration(HoldfastMethods.class);

    private final ReactiveWebApplicationContextRunner withBoot =
            withoutBoot.withConfiguration(AutoConfigurations.of(IdempotentAutoConfiguration.class));

    private static void assertRefused(ReactiveWebApplicationContextRunner runner, Class<?> controller, String why) {
        runner.withBean(controller)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("@Idempotent on ", why));
    }

    @Test
    void withoutSpringBootItWouldHaveNoEffect() {
        withBoot.withBean(Plain.class).run(context -> assertThat(context).hasNotFailed());
        assertRefused(withoutBoot, Plain.class, "needs Spring Boot's auto-configuration");
    }

    @Test
    void anEmitterCannotBeStored() {
        assertRefused(withBoot, Emitting.class, "written bit by bit");
    }

    @Test
    void aScopeMustDependOnTheRequest() {
        assertRefused(withBoot, ConstantScope.class, "the same for all requests");
        assertRefused(withBoot, ArgumentScope.class, "names #tenant");
    }

    @RestController
    static class Plain {

        @PostMapping("/pay")
        @Idempotent
        void pay() {}
    }

    @RestController
    static class Emitting {

        @PostMapping("/events")
        @Idempotent
        SseEmitter events() {
            return new SseEmitter();
        }
    }

    @RestController
    static class ConstantScope {

        @PostMapping("/pay")
        @Idempotent(scope = "#headers['X-Tenant']")
        void pay() {}
    }

    @RestController
    static class ArgumentScope {

        @PostMapping("/pay")
        @Idempotent(scope = "#{#tenant}")
        void pay() {}
    }
}
