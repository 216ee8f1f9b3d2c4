package dev.holdfast.spring.web;

import dev.holdfast.Holdfast;
import dev.holdfast.spring.boot.HoldfastAutoConfiguration;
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
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.web.bind.annotation.ControllerAdvice;

/**
 * Makes {@link dev.holdfast.spring.Idempotent} work in web applications, and sends the statuses of rate limits. The beans are
 * marked as AOP infrastructure, so that no aspect of the application applies to them.
 */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnBean(Holdfast.class)
final class IdempotentAutoConfiguration {

    /** Created by Spring. */
    IdempotentAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication
    @ConditionalOnClass(ControllerAdvice.class)
    static class Common {

        @Bean
        static Handlers holdfastIdempotentHandlers(ListableBeanFactory beans, Environment environment) {
            return new Handlers(beans, environment);
        }

        @Bean
        static IdempotentAdvice holdfastIdempotentAdvice() {
            return new IdempotentAdvice();
        }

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
    @ConditionalOnWebApplication
    @ConditionalOnClass({ControllerAdvice.class, TransactionExecutionListener.class})
    static class Transactions {

        @Bean
        static Commits holdfastIdempotentCommits(ObjectProvider<Handlers> handlers) {
            return new Commits(handlers);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping.class)
    static class Mvc {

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
}
