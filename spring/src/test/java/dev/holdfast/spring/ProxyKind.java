package dev.holdfast.spring;

import dev.holdfast.Holdfast;
import dev.holdfast.spring.ReactiveTransactionTest.Enabled;
import dev.holdfast.spring.ReactiveTransactionTest.Manager;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.boot.web.context.reactive.AnnotationConfigReactiveWebApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.ClassUtils;

/** Creates WebFlux contexts with the transaction managers "blocking" and "reactive". The caller adds beans, and refreshes. */
enum ProxyKind {
    CGLIB,
    JDK;

    AnnotationConfigApplicationContext withoutStarter() {
        AnnotationConfigApplicationContext context = new AnnotationConfigReactiveWebApplicationContext();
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
