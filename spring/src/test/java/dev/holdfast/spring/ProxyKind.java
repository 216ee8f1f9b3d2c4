package dev.holdfast.spring;

import dev.holdfast.Holdfast;
import dev.holdfast.spring.ReactiveTransactionTest.Enabled;
import dev.holdfast.spring.ReactiveTransactionTest.Manager;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.ClassUtils;

/** Creates WebFlux contexts with the transaction managers "blocking" and "reactive". The caller adds beans, and refreshes. */
enum ProxyKind {
    CGLIB,
    JDK;

    /** Spring Boot 4 has moved this class. */
    private static final String CONTEXT = "org.springframework.boot.web."
            + (SpringBootVersion.getVersion().startsWith("3.") ? "reactive.context" : "context.reactive")
            + ".AnnotationConfigReactiveWebApplicationContext";

    AnnotationConfigApplicationContext withoutStarter() {
        AnnotationConfigApplicationContext context = BeanUtils.instantiateClass(
                ClassUtils.resolveClassName(CONTEXT, null), AnnotationConfigApplicationContext.class);
        AopConfigUtils.registerAutoProxyCreatorIfNecessary(context);
        if (this == CGLIB) AopConfigUtils.forceAutoProxyCreatorToUseClassProxying(context);
        context.register(Enabled.class);
        context.registerBean("blocking", Transactions.class);
        context.registerBean("reactive", Manager.class);
        return context;
    }

    AnnotationConfigApplicationContext withStarter(Holdfast holdfast) {
        AnnotationConfigApplicationContext context = withoutStarter();
        context.registerBean("holdfast", Holdfast.class, () -> holdfast);
        context.register(
                IdempotentCommitCheckTest.Web.class,
                HoldfastMethods.class,
                ClassUtils.resolveClassName("dev.holdfast.spring.web.IdempotentAutoConfiguration", null));
        return context;
    }
}
