package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.ParentJvm;
import dev.holdfast.rig.ScratchFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The main class of another JVM: {@code ChildMain SUBJECT URI NAME}. It connects, holds the lock of that name once, and says
 * {@link Ready}. Then it runs each {@link Task} that it is sent, and answers with the {@link Result}. {@link Connect} starts over
 * with another address.
 */
final class ChildMain {

    private ChildMain() {}

    /** The JVM has held its first lock, so long after it began, and has used this CPU time. */
    record Ready(double micros, long cpuMillis) {}

    sealed interface Request permits Connect, Contention, PingPong {}

    record Connect(String uri, String name) implements Request {}

    /** What the JVM does with its client of the server at this address. */
    interface Task {
        List<TimedHold> run(Library library, String uri) throws Exception;
    }

    /** The holds of a task, with the time that the JVM has spent on the processor and on compiling meanwhile. */
    record Result(long cpuNanos, long compilingMillis, List<TimedHold> holds) {}

    static ChildJvm start(Subject subject, String uri, String name) throws IOException {
        Path log = ScratchFolder.create("bench").resolve("child.log");
        List<String> options = List.of("-Xmx1g", "-XX:+UseSerialGC");
        return ChildJvm.start(log, options, ChildMain.class, subject.name(), uri, name);
    }

    public static void main(String[] args) throws Exception {
        long begin = System.nanoTime();
        Library library = Subject.valueOf(args[0]).open(args[1]);
        library.lock(args[2]).run();
        double micros = (System.nanoTime() - begin) / 1e3;
        Ready ready = new Ready(micros, cpuMillis());
        ParentJvm parent = ParentJvm.connect();
        parent.send(ready);
        serve(parent, Subject.valueOf(args[0]), args[1], library);
    }

    /** Not from {@link Meter}, which would first load JMX. Zero if the operating system does not report it. */
    private static long cpuMillis() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toMillis();
    }

    private static void serve(ParentJvm parent, Subject subject, String firstUri, Library first) throws Exception {
        // Earlier clients stay open: closing one would run new branches, and discard compiled code.
        Map<String, Library> clients = new HashMap<>(Map.of(firstUri, first));
        String uri = firstUri;
        Library library = first;
        while (true) {
            Request request = parent.next(Request.class);
            if (request instanceof Connect connect) {
                long begin = System.nanoTime();
                uri = connect.uri();
                library = clients.computeIfAbsent(uri, subject::open);
                library.lock(connect.name()).run();
                parent.send(new Ready((System.nanoTime() - begin) / 1e3, cpuMillis()));
            } else if (request instanceof Task task) {
                long cpu = Meter.cpuNanos();
                long compiling = Meter.compilingMillis();
                List<TimedHold> holds = task.run(library, uri);
                parent.send(new Result(Meter.cpuNanos() - cpu, Meter.compilingMillis() - compiling, holds));
            }
        }
    }
}
