package dev.holdfast.spring.web;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reports commits to the attempt whose method made them. Changes no bean unless the application has idempotent handlers. */
final class Commits implements BeanPostProcessor, SmartInitializingSingleton, AopInfrastructureBean {

    private static final System.Logger LOG = System.getLogger("dev.holdfast.spring");

    private static final boolean REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", Commits.class.getClassLoader());

    private final ObjectProvider<Handlers> handlers;
    private final CompletableFuture<Boolean> needed = new CompletableFuture<>();

    Commits(ObjectProvider<Handlers> handlers) {
        this.handlers = handlers;
    }

    @Override
    public void afterSingletonsInstantiated() {
        needed.complete(handlers.getObject().exist());
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // A scoped proxy would create its target, which comes here by itself.
        if (bean instanceof ScopedObject
                || !(bean instanceof ConfigurableTransactionManager || bean instanceof Advised)) return bean;
        needed.thenAccept(yes -> {
                    if (yes) watch(bean);
                })
                .exceptionally(failure -> {
                    LOG.log(Level.WARNING, "@Idempotent does not see the commits of the bean '" + name + "'", failure);
                    return null;
                });
        return bean;
    }

    private void watch(Object bean) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            // The application's list may be immutable.
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(new Listener());
            manager.setTransactionExecutionListeners(listeners);
        } else if (REACTOR && bean instanceof Advised proxy && !proxy.isFrozen()) {
            Advisor[] advisors = proxy.getAdvisors();
            for (int i = advisors.length - 1; i >= 0; i--)
                if (advisors[i].getAdvice() instanceof TransactionInterceptor) proxy.addAdvice(i + 1, new Reactive());
        }
    }

    /** Not a bean, so the application's own listener remains the only candidate for injection. */
    private static final class Listener implements TransactionExecutionListener {

        @Override
        public void beforeBegin(TransactionExecution transaction) {
            HandlerCall call = HandlerCall.current();
            if (call != null) call.attempt().beginning(transaction, call::isOnStack);
        }

        @Override
        public void beforeCommit(TransactionExecution transaction) {
            HandlerCall call = HandlerCall.current();
            if (call != null && transaction.isNewTransaction() && !transaction.isReadOnly())
                call.attempt().committing(transaction, transaction.getTransactionName());
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            HandlerCall call = HandlerCall.current();
            if (call != null && failure == null) call.attempt().committed();
        }
    }

    /** Whether a commit certainly failed. Spring's status does not tell: it may report a rollback after a lost reply. */
    static boolean isRejection(@Nullable Throwable failure) {
        return failure instanceof ConcurrencyFailureException
                || failure instanceof DataIntegrityViolationException
                || failure instanceof UnexpectedRollbackException
                || (failure != null && isRejection(failure.getCause()));
    }

    /** A listener cannot see the subscriber's context, so this advice registers inside a reactive transaction. */
    private static final class Reactive implements MethodInterceptor {

        @Override
        public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
            Object result = invocation.proceed();
            Class<?> declared = invocation.getMethod().getReturnType();
            if (result instanceof Mono<?> mono && declared.isAssignableFrom(Mono.class))
                return registration().then(mono);
            if (result instanceof Flux<?> flux && declared.isAssignableFrom(Flux.class))
                return registration().thenMany(flux);
            return result;
        }

        private static Mono<?> registration() {
            return Mono.deferContextual(context -> Mono.justOrEmpty(context.<Attempt>getOrEmpty(Attempt.class)))
                    .zipWhen(attempt -> TransactionSynchronizationManager.forCurrentTransaction(), Reactive::register)
                    .onErrorComplete(NoTransactionException.class);
        }

        private static Attempt register(Attempt attempt, TransactionSynchronizationManager transaction) {
            Object identity = new Object();
            String name = transaction.getCurrentTransactionName();
            attempt.beginning(identity, () -> false);
            if (transaction.isSynchronizationActive()
                    && transaction.isActualTransactionActive()
                    && !transaction.isCurrentTransactionReadOnly())
                transaction.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public Mono<Void> beforeCommit(boolean readOnly) {
                        return Mono.fromRunnable(() -> attempt.committing(identity, name));
                    }

                    @Override
                    public Mono<Void> afterCompletion(int status) {
                        if (status == STATUS_COMMITTED) attempt.committed();
                        return Mono.empty();
                    }
                });
            return attempt;
        }
    }
}
