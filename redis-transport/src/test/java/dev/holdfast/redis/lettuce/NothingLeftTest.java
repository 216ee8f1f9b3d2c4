package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.internal.LettuceFactories;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A closed transport leaves no threads and no classes behind. */
@Timeout(120)
@Tag("long")
public class NothingLeftTest {

    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private final RedisServer server = RedisServer.start();

    @AfterEach
    void stop() {
        server.close();
    }

    /** Connects, uses and closes a transport, in the class loader of this class. */
    public static final class Use implements Consumer<String> {

        /** Called through the other class loader. */
        public Use() {}

        @Override
        public void accept(String uri) {
            try (LettuceTransport transport =
                    LettuceTransport.builder(uri).connectTimeout(PATIENCE).connect()) {
                transport.subscribe("news", message -> {}, () -> {});
                assertThat(transport
                                .eval(Script.of("echo", "return {ARGV[1]}"), List.of(), List.of("here"))
                                .toCompletableFuture()
                                .join())
                        .containsExactly("here");
            }
        }
    }

    @Test
    void allThreadsHaveEndedWhenCloseReturns() {
        TimeSource.system().schedule(0, () -> {});
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        new Use().accept(server.uri());
        assertThat(since(before)).noneMatch(thread -> thread.getName().startsWith("lettuce-"));
        // One thread belongs to Netty, serves the whole JVM, and ends after a second without work.
        Awaitility.await()
                .atMost(PATIENCE)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(since(before)).isEmpty());
    }

    private static Stream<Thread> since(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream().filter(thread -> !before.contains(thread));
    }

    @Test
    void closingOnAnEventLoopThreadDoesNotWaitForThatThread() {
        LettuceTransport transport =
                LettuceTransport.builder(server.uri()).connectTimeout(PATIENCE).connect();
        CompletableFuture<String> closed = new CompletableFuture<>();
        transport.subscribe(
                "news",
                message -> {
                    transport.close();
                    closed.complete(Thread.currentThread().getName());
                },
                () -> {});
        server.command("PUBLISH", "news", "end");
        assertThat(closed.join()).startsWith("lettuce-");
    }

    @Test
    void closingWaitsOnlyBrieflyForABlockedThread() {
        LettuceTransport transport =
                LettuceTransport.builder(server.uri()).connectTimeout(PATIENCE).connect();
        CompletableFuture<Void> received = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        transport.subscribe(
                "news",
                message -> {
                    received.complete(null);
                    goOn.join();
                },
                () -> {});
        server.command("PUBLISH", "news", "stop");
        received.join();
        Thread closing = new Thread(transport::close);
        closing.start();
        try {
            Awaitility.await().atMost(PATIENCE).until(() -> !closing.isAlive());
        } finally {
            goOn.complete(null);
        }
    }

    /**
     * Simulates the redeployment of a web application. From 4.2.19 on, Netty registers itself with the JDK's flight
     * recorder for as long as the JVM runs, unless this property says otherwise; docs/reference/artifacts.md tells it.
     */
    @Test
    void classesCanBeUnloadedAfterClosing() throws Exception {
        System.setProperty("io.netty.jfr.enabled", "false");
        // The timer belongs to a module that is not unloaded.
        TimeSource.system().schedule(0, () -> {});
        WeakReference<ClassLoader> application = usedElsewhere();
        // The JDK retains the class of the record whose equals() was linked last, until another one is linked.
        usedElsewhere();
        Awaitility.await().atMost(PATIENCE).until(() -> {
            System.gc();
            return application.get() == null;
        });
    }

    private WeakReference<ClassLoader> usedElsewhere() throws Exception {
        ClassLoader application = new Application(NothingLeftTest.class.getClassLoader());
        @SuppressWarnings("unchecked")
        Consumer<String> use = (Consumer<String>) application
                .loadClass(Use.class.getName())
                .getDeclaredConstructor()
                .newInstance();
        CompletableFuture<Void> used = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                use.accept(server.uri());
                used.complete(null);
            } catch (Throwable e) {
                used.completeExceptionally(new IllegalStateException(e.toString()));
            }
        });
        thread.setContextClassLoader(application);
        thread.start();
        thread.join();
        used.join();
        return new WeakReference<>(application);
    }

    @Test
    void theQueuesOfAConnectionAreBoundedAndNotPreallocated() {
        ManagedClient client = new ManagedClient(
                RedisUris.read(server.uri()).get(0), Certificates.OF_THE_JVM, PATIENCE, new SharedEventLoop());
        try {
            int bound = client.client().getOptions().getRequestQueueSize();
            assertThat(bound).isLessThan(Integer.MAX_VALUE);
            assertThat(LettuceFactories.newConcurrentQueue(bound)).isNotInstanceOf(ArrayBlockingQueue.class);
        } finally {
            client.close();
        }
    }

    /** Loads the transport's classes itself, and shares all others with the server it runs in. */
    private static final class Application extends ClassLoader {

        private static final List<String> OWN =
                List.of("dev.holdfast.redis.", "io.lettuce.", "io.netty.", "reactor.", "org.reactivestreams.");

        Application(ClassLoader server) {
            super(new ClassLoader(server) {
                @Override
                protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                    if (OWN.stream().anyMatch(name::startsWith)) throw new ClassNotFoundException(name);
                    return super.loadClass(name, resolve);
                }
            });
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream code = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (code == null) throw new ClassNotFoundException(name);
                byte[] bytes = code.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
