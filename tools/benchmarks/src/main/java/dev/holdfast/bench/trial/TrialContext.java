package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Where the contenders of a work meet: a server, and names that nobody else uses. Closes all that was opened through it, and
 * deletes the keys that were left.
 *
 * @param uri the server, or a proxy that adds latency
 * @param meter reads the statistics of the server directly
 * @param prefix of every name
 * @param clients those that were opened in this JVM
 * @param jvms those that were started, with a client each
 */
public record TrialContext(String uri, Meter meter, String prefix, List<Library> clients, List<ChildJvm> jvms)
        implements AutoCloseable {

    /** How long another JVM may take for its start or for a task. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final AtomicLong NAMES = new AtomicLong();

    public TrialContext(String uri, Meter meter) {
        this(
                uri,
                meter,
                "bench-" + UUID.randomUUID().toString().substring(0, 8) + "-",
                new ArrayList<>(),
                new ArrayList<>());
    }

    String name() {
        return prefix + NAMES.incrementAndGet();
    }

    Library connect(Subject subject) {
        Library library = subject.open(uri);
        clients.add(library);
        return library;
    }

    /** Starts JVMs with a client each, and waits until each has held a lock of its own. */
    List<ChildJvm> startJvms(Subject subject, int number) throws IOException {
        List<ChildJvm> started = new ArrayList<>();
        for (int jvm = 0; jvm < number; jvm++) {
            started.add(ChildMain.start(subject, uri, name()));
            jvms.add(started.get(jvm));
        }
        for (ChildJvm jvm : started) jvm.await(ChildMain.Ready.class, PATIENCE);
        return started;
    }

    @Override
    public void close() {
        clients.forEach(Library::close);
        jvms.forEach(ChildJvm::close);
        meter.clear("*" + prefix + "*");
    }
}
