package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.ParentJvm;
import dev.holdfast.rig.ScratchFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The main class of another JVM: {@code ChildMain SUBJECT URI NAME}. It connects, holds the lock of that name once, and says
 * {@link Ready}. Then it runs each {@link Task} that it is sent, and answers with the {@link Result}.
 */
final class ChildMain {

    private ChildMain() {}

    /** The JVM has held its first lock, so long after it began. */
    record Ready(double micros) {}

    /** What the JVM does with its client of the server at this address. */
    sealed interface Task permits Contention, PingPong {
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
        ParentJvm parent = ParentJvm.connect();
        parent.send(new Ready(micros));
        while (true) {
            Task task = parent.next(Task.class);
            long cpu = Meter.cpuNanos();
            long compiling = Meter.compilingMillis();
            List<TimedHold> holds = task.run(library, args[1]);
            parent.send(new Result(Meter.cpuNanos() - cpu, Meter.compilingMillis() - compiling, holds));
        }
    }
}
