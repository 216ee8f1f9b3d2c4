package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.rig.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Warnings after a real SIGTERM, when the JDK has removed the log handlers, and before it. */
class SigtermTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    static class Jobs {

        @Locked("report")
        public void report(Runnable work) {
            work.run();
        }

        @Locked("order")
        public void loseTheLock(Holdfast holdfast) {
            holdfast.inspector().forceRelease(Subject.lock("order"), "an operator");
        }
    }

    /** Its shutdown hook serves a last request, and closes the context while a report is still running. */
    static final class Application {

        private Application() {}

        public static void main(String[] args) {
            AnnotationConfigApplicationContext context = Beans.with(Jobs.class);
            Jobs jobs = context.getBean(Jobs.class);
            Logger root = Logger.getLogger("");
            // Loads the default handler, as a first record would.
            if (root.getHandlers().length == 0) throw new IllegalStateException("no handler before the shutdown");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                while (root.getHandlers().length > 0) Thread.onSpinWait();
                jobs.loseTheLock(context.getBean(Holdfast.class));
                context.close();
            }));
            jobs.report(() -> {
                System.out.println("reporting");
                new CompletableFuture<Void>().join();
            });
        }
    }

    @Test
    @Tag("long")
    void warningsOfTheShutdownGoToStandardError(@TempDir Path directory) throws Exception {
        Path errors = directory.resolve("stderr");
        try (ChildJvm jvm = ChildJvm.start(errors, ChildJvm.SHORT_LIVED, Application.class)) {
            jvm.await("reporting", PATIENCE);
            ProcessHandle.of(jvm.pid()).orElseThrow().destroy();
            assertThat(jvm.waitFor(PATIENCE.toMillis())).isTrue();
        }
        assertThat(Files.readString(errors))
                .containsOnlyOnce("The lease of 'order' was lost before its method ended")
                .containsOnlyOnce("still runs. It keeps lock 'report'");
    }

    @Test
    void whileAHandlerIsLeftARequestsWarningIsWrittenOnItsThread() {
        List<Thread> writers = new CopyOnWriteArrayList<>();
        StreamHandler handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord entry) {
                if (entry.getMessage().contains("was lost before its method ended"))
                    writers.add(Thread.currentThread());
            }
        };
        Logger logger = Logger.getLogger("dev.holdfast.spring");
        logger.addHandler(handler);
        try (AnnotationConfigApplicationContext context = Beans.with(Jobs.class)) {
            context.getBean(Jobs.class).loseTheLock(context.getBean(Holdfast.class));
            AsyncLog.flush();
            assertThat(writers).containsExactly(Thread.currentThread());
        } finally {
            logger.removeHandler(handler);
        }
    }
}
