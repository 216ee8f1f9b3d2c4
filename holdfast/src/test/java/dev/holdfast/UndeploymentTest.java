package dev.holdfast;

import dev.holdfast.redis.testing.RedisServer;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A web application that was stopped must leave the memory of its server. */
@Timeout(120)
@Tag("long")
class UndeploymentTest {

    /** What the application does: loaded anew, with all classes but those of the JDK. */
    public static final class Application {

        private Application() {}

        /** Uses a lock, a semaphore and a counter. */
        public static void run(String uri) throws InterruptedException {
            try (Holdfast holdfast = Holdfast.connect(uri)) {
                holdfast.lock("job").acquire().close();
                holdfast.semaphore("pool", 2).acquire().close();
                holdfast.counter("jobs").increment();
            }
        }
    }

    @Test
    void theClassesGoAfterClose() throws Exception {
        // Netty's own listener of the flight recorder keeps its classes, also without this library.
        System.setProperty("io.netty.jfr.enabled", "false");
        try (RedisServer server = RedisServer.start()) {
            WeakReference<ClassLoader> application = deployed(server.uri());
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
                System.gc();
                return application.get() == null;
            });
        }
    }

    private static WeakReference<ClassLoader> deployed(String uri) throws Exception {
        try (URLClassLoader loader =
                new URLClassLoader(classPath().toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread thread = new Thread(() -> {
                try {
                    loader.loadClass(Application.class.getName())
                            .getMethod("run", String.class)
                            .invoke(null, uri);
                } catch (ReflectiveOperationException e) {
                    throw new LinkageError(e.getMessage(), e);
                }
            });
            Throwable[] failure = new Throwable[1];
            thread.setUncaughtExceptionHandler((ended, cause) -> failure[0] = cause);
            thread.setContextClassLoader(loader);
            thread.start();
            thread.join();
            if (failure[0] != null) throw new AssertionError(failure[0]);
            return new WeakReference<>(loader);
        }
    }

    private static List<URL> classPath() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1))
            urls.add(Path.of(entry).toUri().toURL());
        return urls;
    }
}
