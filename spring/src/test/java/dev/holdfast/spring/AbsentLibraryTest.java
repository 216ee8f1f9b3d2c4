package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.rig.ManualCompiler;
import dev.holdfast.rig.ManualCompiler.Source;
import dev.holdfast.spring.internal.TransactionHook;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** Beans whose generic signatures cannot be resolved start as they do without the starter, and keep their advice. */
@Tag("long")
class AbsentLibraryTest {

    private static final String BEANS = """
            package shop;

            import dev.holdfast.spring.RateLimited;
            import java.util.List;
            import java.util.function.Supplier;
            import org.springframework.transaction.annotation.Transactional;
            import reactor.core.publisher.Mono;

            public class Beans {
                public interface Source<T> { default T next() { return null; } }
                public interface Sink<T> { void put(T value); }
                public interface Feed { default Mono<String> news() { return Mono.empty(); } }
                public interface Limited extends Supplier<Object> { @RateLimited(value = "a", limit = 1, per = "1h") Object get(); }

                public static class Work implements Runnable { @Transactional("blocking") public void run() {} }
                public static class AbsentArgument extends Work implements Source<Absent> {}
                public static class AbsentSuperclass extends Work implements Source<NeedsAbsent> {}
                public static class ChangedArgument extends Work implements Source<Changed<String>> {}
                public static class Reactive extends Work implements Source<Absent>, Feed {}

                public static class Overloads implements Sink<List<Absent>> {
                    public void put(List<Absent> values) {}
                    public void put(String value) {}
                }
                public static class AbsentInABridge extends Overloads implements Runnable {
                    @Transactional("blocking") public void run() {}
                }

                public static class AbsentParameter implements Runnable {
                    public void run() {}
                    private void optional(Absent value) {}
                }

                public static class Covariant implements Limited { public List<Absent> get() { return List.of(); } }
            }
            """;

    private static URLClassLoader shop;

    @BeforeAll
    static void compile(@TempDir Path classes) throws IOException {
        shop = ManualCompiler.load(
                classes,
                List.of(
                        new Source("Beans", BEANS),
                        new Source("Absent", "package shop; public class Absent {}"),
                        new Source("NeedsAbsent", "package shop; public class NeedsAbsent extends Absent {}"),
                        new Source("Changed", "package shop; public class Changed<T> {}")));
        Files.delete(classes.resolve("shop/Absent.class"));
        ManualCompiler.compile(classes, List.of(new Source("Changed", "package shop; public class Changed {}")));
    }

    @AfterAll
    static void close() throws IOException {
        shop.close();
    }

    private static AnnotationConfigApplicationContext start(AnnotationConfigApplicationContext context, String bean)
            throws ClassNotFoundException {
        context.setClassLoader(shop);
        context.registerBean("bean", shop.loadClass("shop.Beans$" + bean));
        context.refresh();
        return context;
    }

    /** Spring itself cannot make a class proxy of {@code AbsentInABridge}. */
    @ParameterizedTest
    @CsvSource({
        "AbsentArgument, CGLIB",
        "AbsentArgument, JDK",
        "AbsentSuperclass, CGLIB",
        "ChangedArgument, CGLIB",
        "AbsentInABridge, JDK"
    })
    void aTransactionalBeanCommitsAsWithoutTheStarter(String bean, ProxyKind proxy) throws ClassNotFoundException {
        for (AnnotationConfigApplicationContext each :
                List.of(proxy.withoutStarter(), proxy.withStarter(Holdfast.inMemory())))
            try (AnnotationConfigApplicationContext context = start(each, bean)) {
                AtomicInteger commits = new AtomicInteger();
                context.getBean("blocking", Transactions.class).atCommit(commits::incrementAndGet);
                context.getBean("bean", Runnable.class).run();
                assertThat(commits).hasValue(1);
            }
    }

    @Test
    void aHandMadeProxyCommitsAlthoughAMethodOfItsTargetNamesAnAbsentClass() throws Exception {
        try (AnnotationConfigApplicationContext context = ProxyKind.JDK.withStarter(Holdfast.inMemory())) {
            Object target = shop.loadClass("shop.Beans$AbsentParameter")
                    .getConstructor()
                    .newInstance();
            context.registerBean("bean", Runnable.class, () -> {
                ProxyFactory factory = new ProxyFactory(target);
                factory.setInterfaces(Runnable.class);
                factory.addAdvice(new TransactionInterceptor(
                        context.getBean("blocking", TransactionManager.class),
                        new MatchAlwaysTransactionAttributeSource()));
                return (Runnable) factory.getProxy();
            });
            context.refresh();
            AtomicInteger commits = new AtomicInteger();
            context.getBean("blocking", Transactions.class).atCommit(commits::incrementAndGet);
            context.getBean("bean", Runnable.class).run();
            assertThat(commits).hasValue(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theReactiveMethodsOfSuchABeanAreStillWatched(ProxyKind proxy) throws ClassNotFoundException {
        try (AnnotationConfigApplicationContext context = start(proxy.withStarter(Holdfast.inMemory()), "Reactive")) {
            assertThat(context.getBean("bean", Advised.class).getAdvisors())
                    .anyMatch(each -> !TransactionHook.unwrap(each.getAdvice()).equals(each.getAdvice()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRateLimitActsOnACovariantOverride(ProxyKind proxy) throws ClassNotFoundException {
        try (AnnotationConfigApplicationContext context = start(proxy.withStarter(Holdfast.inMemory()), "Covariant")) {
            Supplier<?> bean = context.getBean("bean", Supplier.class);
            assertThat(bean.get()).isEqualTo(List.of());
            assertThatThrownBy(bean::get).isInstanceOf(RateLimitedException.class);
        }
    }
}
