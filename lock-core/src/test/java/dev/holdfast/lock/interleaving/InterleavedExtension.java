package dev.holdfast.lock.interleaving;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Runs {@link Interleaved} tests: one schedule after the other, until one fails. */
final class InterleavedExtension implements InvocationInterceptor {

    private static final int SCHEDULES = Integer.getInteger("holdfast.interleaving.schedules", 50);
    private static final @Nullable Long SEED = Long.getLong("holdfast.interleaving.seed");

    private static final Weaver WEAVER = new Weaver(InterleavedExtension.class.getClassLoader());

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Exception {
        invocation.skip();
        Class<?> woven = WEAVER.loadClass(method.getTargetClass().getName());
        Constructor<?> constructor = woven.getDeclaredConstructor();
        constructor.setAccessible(true);
        Method body = woven.getDeclaredMethod(method.getExecutable().getName());
        body.setAccessible(true);
        // The log is written by a thread outside the schedule, so a seed would not repeat its run.
        Logger library = Logger.getLogger("dev.holdfast");
        Level level = library.getLevel();
        library.setLevel(Level.OFF);
        try {
            search(() -> {
                try {
                    body.invoke(constructor.newInstance());
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });
        } finally {
            library.setLevel(level);
        }
    }

    private static void search(Schedule.Task body) throws InterruptedException {
        long first = SEED == null ? 1 : SEED;
        for (long seed = first; seed < first + (SEED == null ? SCHEDULES : 1); seed++) {
            Throwable failure = new Schedule(seed, false).run(body);
            if (failure != null) throw new AssertionError(report(seed, failure, body), failure);
        }
    }

    private static String report(long seed, Throwable failure, Schedule.Task body) throws InterruptedException {
        Schedule again = new Schedule(seed, true);
        boolean fails = again.run(body) != null;
        return "schedule " + seed + ": " + failure + "\nto replay it: -Dholdfast.interleaving.seed=" + seed
                + (fails ? "" : "\nrepeated, it does not fail: something differs from run to run")
                + "\nwhere its threads took turns:\n  " + String.join("\n  ", again.trace());
    }
}
