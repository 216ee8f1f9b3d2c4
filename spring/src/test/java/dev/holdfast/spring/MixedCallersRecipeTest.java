package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.Subject;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ManualCompiler;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.Ordered;

/** Runs the recipes of docs/reference/migration.md for a Redisson lock or semaphore that has annotated and direct callers, as printed. */
@Tag("long")
@Timeout(60)
class MixedCallersRecipeTest {

    private static final String LOCK = "## From lock4j";
    private static final String SEMAPHORE = "### Semaphores";
    private static final int LIMIT = 8;

    @SuppressWarnings("InlineFormatString") // The template is too long to read inside a method.
    private static final String PROGRAM = """
            import dev.holdfast.Holdfast;
            import dev.holdfast.spring.LockTemplate;
            import java.util.concurrent.Executor;
            import java.util.concurrent.locks.Lock;
            import org.redisson.api.RedissonClient;
            public record %s(RedissonClient redisson, Holdfast holdfast, LockTemplate locks) implements Executor {
                public void execute(Runnable work) {
                    try {
                        %s
                    } catch (Exception e) {
                        throw e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
                    }
                }
            }
            """;

    private static LocalRedis server;
    private static RedissonClient redisson;
    private static URLClassLoader compiled;

    private final Holdfast holdfast = Holdfast.connect(server.uri());
    private final Lock oldLock = redisson.getLock("stock");
    private final RSemaphore oldPermits = redisson.getSemaphore("gateway");
    private final DistributedSemaphore newPermits = holdfast.semaphore("gateway", LIMIT);
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    /** For each call of the old advice, whether the new lock was held already. */
    private final List<Boolean> newLockCameFirst = new ArrayList<>();

    @Retention(RetentionPolicy.RUNTIME)
    @interface OldLock {}

    static class Service {
        @OldLock
        @Locked(value = "stock", onBusy = OnBusy.THROW)
        public void locked(Runnable work) {
            work.run();
        }

        @Permits(name = "gateway", limit = LIMIT)
        public void limited(Runnable work) {
            RSemaphore old = redisson.getSemaphore("gateway");
            old.acquireAsync().toCompletableFuture().join();
            try {
                work.run();
            } finally {
                old.release();
            }
        }
    }

    @BeforeAll
    static void start(@TempDir Path classes) throws IOException {
        server = LocalRedis.start();
        Config config = new Config();
        config.useSingleServer().setAddress(server.uri()).setConnectionMinimumIdleSize(1);
        redisson = Redisson.create(config);
        redisson.getSemaphore("gateway").trySetPermits(LIMIT);
        compiled = ManualCompiler.load(classes, List.of(printed("ByHand", LOCK), printed("BothPermits", SEMAPHORE)));
    }

    @AfterAll
    static void stop() throws IOException {
        redisson.shutdown();
        server.close();
        compiled.close();
    }

    @AfterEach
    void close() {
        context.close();
        holdfast.close();
    }

    @Test
    void theTemplateTakesTheLocksInTheOrderOfTheAnnotatedMethod() throws Exception {
        stepOne(Ordered.HIGHEST_PRECEDENCE + 1).locked(() -> {});
        assertThat(newLockCameFirst).containsExactly(true);

        CompletableFuture<Void> call;
        oldLock.lock();
        try {
            call = inBackground(recipe("ByHand", holdfast));
            await().until(this::isNewLockHeld);
            assertThat(call).isNotDone();
        } finally {
            oldLock.unlock();
        }
        call.join();
    }

    /** lock4j registers such an advisor. */
    @Test
    void anAdvisorWithTheHighestPrecedenceActsFirstDespiteTheProperty() {
        Service service = stepOne(Ordered.HIGHEST_PRECEDENCE);
        service.locked(() -> {});
        assertThat(newLockCameFirst).containsExactly(false);

        oldLock.lock();
        try {
            context.getBean(LockTemplate.class).run("stock", () -> service.locked(() -> {}));
        } finally {
            oldLock.unlock();
        }
        assertThat(newLockCameFirst).hasSize(2);
    }

    @Test
    void theTemplateAndTheAnnotatedMethodNestEitherWay() throws Exception {
        Service service = stepOne(Ordered.LOWEST_PRECEDENCE);
        Executor byHand = recipe("ByHand", holdfast);
        List<Integer> held = new ArrayList<>();
        byHand.execute(() -> service.locked(() -> held.add(heldLocks())));
        service.locked(() -> byHand.execute(() -> held.add(heldLocks())));
        assertThat(held).containsExactly(2, 2);
        assertThat(heldLocks()).isZero();
    }

    @Test
    void asJavaLockShutsOutANestedAnnotatedCall() {
        Service service = stepOne(Ordered.LOWEST_PRECEDENCE);
        Lock replacement = holdfast.lock("stock").asJavaLock();
        replacement.lock();
        try {
            assertThatThrownBy(() -> service.locked(() -> {})).isInstanceOf(BusyException.class);
        } finally {
            replacement.unlock();
        }
    }

    @Test
    void aCallCountsAgainstTheLimitOfTheOldAndOfTheNewVersion() throws Exception {
        List<Integer> available = new ArrayList<>();
        Runnable work = () -> available.addAll(List.of(oldPermits.availablePermits(), newPermits.availablePermits()));
        recipe("BothPermits", holdfast).execute(work);
        stepOne(Ordered.LOWEST_PRECEDENCE).limited(work);
        assertThat(available).hasSize(4).containsOnly(LIMIT - 1);
    }

    @Test
    void theRecipeAndPermitsBothTakeTheNewPermitFirst() throws Exception {
        Service service = stepOne(Ordered.LOWEST_PRECEDENCE);
        oldPermits.acquire(LIMIT);
        var calls = List.of(inBackground(recipe("BothPermits", holdfast)), inBackground(service::limited));
        await().until(() -> newPermits.availablePermits() == LIMIT - 2);
        assertThat(calls).noneMatch(CompletableFuture::isDone);
        oldPermits.release(LIMIT);
        calls.forEach(CompletableFuture::join);
        assertNothingIsHeld();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ByHand", "BothPermits"})
    void workThatThrowsReleasesBoth(String name) throws Exception {
        Executor recipe = recipe(name, holdfast);
        RuntimeException failure = new IllegalStateException("the work failed");
        Runnable work = () -> {
            throw failure;
        };
        assertThatThrownBy(() -> recipe.execute(work)).isSameAs(failure);
        assertNothingIsHeld();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ByHand", "BothPermits"})
    void nothingRunsWhileTheServerOfHoldfastIsDown(String name) throws Exception {
        List<String> runs = new ArrayList<>();
        try (LocalRedis other = LocalRedis.start();
                Holdfast cutOff = Holdfast.builder(other.uri())
                        .patience(Duration.ofSeconds(1))
                        .connect()) {
            Executor recipe = recipe(name, cutOff);
            other.kill();
            assertThatThrownBy(() -> recipe.execute(() -> runs.add(name))).isInstanceOf(HoldfastException.class);
        }
        assertThat(runs).isEmpty();
        assertNothingIsHeld();
    }

    private void assertNothingIsHeld() {
        assertThat(heldLocks()).isZero();
        assertThat(oldPermits.availablePermits()).isEqualTo(LIMIT);
        assertThat(newPermits.availablePermits()).isEqualTo(LIMIT);
    }

    private static int heldLocks() {
        return Integer.parseInt(server.command("EXISTS", "stock", "holdfast:{stock}:lock"));
    }

    private boolean isNewLockHeld() {
        return holdfast.inspector().isHeld(Subject.lock("stock"));
    }

    private static CompletableFuture<Void> inBackground(Executor guarded) {
        return CompletableFuture.runAsync(() -> guarded.execute(() -> {}), task -> new Thread(task).start());
    }

    /** Starts the application of step 1, whose old advice has this order. */
    private Service stepOne(int order) {
        TestPropertyValues.of("holdfast.advice-order=" + Ordered.HIGHEST_PRECEDENCE)
                .applyTo(context);
        context.registerBean(Holdfast.class, () -> holdfast);
        context.registerBean(
                Advisor.class, () -> oldAdvice(order), bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE));
        context.register(Service.class, Beans.Client.class);
        context.refresh();
        return context.getBean(Service.class);
    }

    private Advisor oldAdvice(int order) {
        MethodInterceptor advice = call -> {
            newLockCameFirst.add(isNewLockHeld());
            oldLock.lock();
            try {
                return call.proceed();
            } finally {
                oldLock.unlock();
            }
        };
        var advisor = new DefaultPointcutAdvisor(AnnotationMatchingPointcut.forMethodAnnotation(OldLock.class), advice);
        advisor.setOrder(order);
        return advisor;
    }

    private static Executor recipe(String name, Holdfast client) throws ReflectiveOperationException {
        return (Executor) compiled.loadClass(name)
                .getConstructor(RedissonClient.class, Holdfast.class, LockTemplate.class)
                .newInstance(redisson, client, new LockTemplate(client));
    }

    /** The first code block after this heading. */
    private static ManualCompiler.Source printed(String name, String heading) throws IOException {
        String page = Files.readString(Path.of("../docs/reference/migration.md"));
        String block = page.substring(page.indexOf(heading)).split("```(java)?", 3)[1];
        return new ManualCompiler.Source(name, PROGRAM.formatted(name, block));
    }
}
