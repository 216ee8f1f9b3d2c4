package dev.holdfast.spring.web;

import dev.holdfast.Holdfast;
import dev.holdfast.spring.boot.HoldfastAutoConfiguration;
import java.util.Collection;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.method.HandlerMethod;

/** Makes {@link dev.holdfast.spring.Idempotent} work in web applications, and sends the statuses of rate limits. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnBean(Holdfast.class)
final class IdempotentAutoConfiguration {

    /** Created by Spring. */
    IdempotentAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication
    @ConditionalOnClass(ControllerAdvice.class)
    static class Refusals {

        @Bean
        static RateLimitResponse holdfastRateLimitResponse(ApplicationContext context) {
            return new RateLimitResponse(context);
        }

        @Bean
        static OutageResponse holdfastOutageResponse() {
            return new OutageResponse();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping.class)
    static class Mvc {

        @Bean
        static Handlers holdfastIdempotentHandlers(
                ListableBeanFactory beans,
                Environment environment,
                ObjectProvider<org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping>
                        mappings) {
            return new Handlers(
                    beans,
                    environment,
                    () -> all(mappings.stream()
                            .map(each -> each.getHandlerMethods().values())));
        }

        @Bean
        static IdempotentFilter holdfastIdempotentFilter(Handlers handlers) {
            return new IdempotentFilter(handlers);
        }

        @Bean
        static MvcAdapter holdfastIdempotentAdapter(
                Handlers handlers, ObjectProvider<org.springframework.web.servlet.HandlerAdapter> adapters) {
            return new MvcAdapter(handlers, adapters);
        }

        @Bean
        static RateLimitResolver holdfastRateLimitResolver(RateLimitResponse advice) {
            return new RateLimitResolver(advice);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnClass(org.springframework.web.reactive.result.method.annotation.RequestMappingHandlerMapping.class)
    static class WebFlux {

        @Bean
        static Handlers holdfastIdempotentHandlers(
                ListableBeanFactory beans,
                Environment environment,
                ObjectProvider<org.springframework.web.reactive.result.method.annotation.RequestMappingHandlerMapping>
                        mappings) {
            return new Handlers(
                    beans,
                    environment,
                    () -> all(mappings.stream()
                            .map(each -> each.getHandlerMethods().values())));
        }

        @Bean
        static IdempotentWebFilter holdfastIdempotentWebFilter(Handlers handlers) {
            return new IdempotentWebFilter(handlers);
        }

        @Bean
        static FluxAdapter holdfastIdempotentAdapter(
                Handlers handlers,
                ObjectProvider<org.springframework.web.reactive.HandlerAdapter> adapters,
                ObjectProvider<ServerCodecConfigurer> codecs) {
            return new FluxAdapter(handlers, adapters, codecs);
        }

        @Bean
        static FluxRateLimitResolver holdfastRateLimitResolver(RateLimitResponse advice, ListableBeanFactory beans) {
            return new FluxRateLimitResolver(advice, beans);
        }
    }

    private static Collection<HandlerMethod> all(Stream<Collection<HandlerMethod>> mappings) {
        return mappings.flatMap(Collection::stream).toList();
    }
}
