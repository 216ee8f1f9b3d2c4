package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.Subject;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The other JVMs of each library. Consecutive works share them, because their JIT warm-up takes longer than a work's rounds. */
public final class JvmPool implements AutoCloseable {

    private final Map<Subject, List<ChildJvm>> jvms = new EnumMap<>(Subject.class);

    /** Whether an earlier trial has used this number of JVMs. */
    boolean has(Subject subject, int number) {
        return jvms.getOrDefault(subject, List.of()).size() >= number;
    }

    /** Starts the JVMs that are missing, and waits until each has held a lock on the server of this context. */
    List<ChildJvm> connect(Subject subject, int number, TrialContext context) throws IOException {
        List<ChildJvm> own = jvms.computeIfAbsent(subject, first -> new ArrayList<>());
        for (int jvm = 0; jvm < number; jvm++) {
            if (jvm < own.size()) own.get(jvm).send(new ChildMain.Connect(context.uri(), context.name()));
            else own.add(ChildMain.start(subject, context.uri(), context.name()));
        }
        List<ChildJvm> used = List.copyOf(own.subList(0, number));
        for (ChildJvm jvm : used) jvm.await(ChildMain.Ready.class, TrialContext.PATIENCE);
        return used;
    }

    /** Ends all JVMs. The pool can be used again. */
    @Override
    public void close() {
        jvms.values().forEach(own -> own.forEach(ChildJvm::close));
        jvms.clear();
    }
}
