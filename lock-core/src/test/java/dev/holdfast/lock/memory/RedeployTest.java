package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Locks;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.testing.Deployment;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application that has closed its clients leaves nothing behind in its application server. */
@Timeout(60)
@Tag("long")
class RedeployTest {

    @Test
    @DisplayName("An application that brings the library with it can be unloaded when its clients are closed")
    void anApplicationThatBringsTheLibraryCanBeUnloaded() throws Exception {
        Deployment application =
                Deployment.run(Deployment.loader(Locks.class, DeployedApplication.class), DeployedApplication.class);
        assertThat(application.isUnloaded()).isTrue();
    }

    @Test
    @DisplayName(
            "Applications that share the library can be unloaded individually, even the one that started the library's threads")
    void anApplicationCanBeUnloadedWhileAnotherRuns() throws Exception {
        ClassLoader shared = Deployment.loader(Locks.class);
        try (AutoCloseable another = openClient(shared)) {
            Deployment application =
                    Deployment.run(Deployment.loader(shared, DeployedApplication.class), DeployedApplication.class);
            assertThat(application.isUnloaded()).isTrue();
            assertThat(threadsOf(shared)).as("kept for %s", another).contains("holdfast-timer");
        }
        Awaitility.await().untilAsserted(() -> assertThat(threadsOf(shared)).isEmpty());
    }

    private static AutoCloseable openClient(ClassLoader library) throws ReflectiveOperationException {
        Object store = library.loadClass(InMemoryLeaseStore.class.getName())
                .getConstructor()
                .newInstance();
        return (AutoCloseable) library.loadClass(Locks.class.getName())
                .getMethod("on", library.loadClass(LeaseStore.class.getName()))
                .invoke(null, store);
    }

    private static List<String> threadsOf(ClassLoader library) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getContextClassLoader() == library)
                .map(Thread::getName)
                .toList();
    }
}
