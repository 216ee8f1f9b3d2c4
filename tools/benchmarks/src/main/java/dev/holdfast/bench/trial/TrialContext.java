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
 * Where the contenders of a work meet: a server, and names that nobody else uses. Closes the clients that were opened through it, and
 * deletes the keys that were left.
 *
 * @param uri the server, or a proxy that adds latency
 * @param meter reads the statistics of the server directly
 * @param prefix of every name
 * @param clients those that were opened in this JVM
 * @param jvms other JVMs, which outlive this context
 */
public record TrialContext(String uri, Meter meter, String prefix, List<Library> clients, JvmPool jvms)
        implements AutoCloseable {

    /** How long another JVM may take for its start or for a task. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final AtomicLong NAMES = new AtomicLong();

    public TrialContext(String uri, Meter meter, JvmPool jvms) {
        this(uri, meter, "bench-" + UUID.randomUUID().toString().substring(0, 8) + "-", new ArrayList<>(), jvms);
    }

    String name() {
        return prefix + NAMES.incrementAndGet();
    }

    Library connect(Subject subject) {
        Library library = subject.open(uri);
        clients.add(library);
        return library;
    }

    /** Other JVMs with a connected client each. */
    List<ChildJvm> connectJvms(Subject subject, int number) throws IOException {
        return jvms.connect(subject, number, this);
    }

    @Override
    public void close() {
        clients.forEach(Library::close);
        meter.clear("*" + prefix + "*");
    }
}
