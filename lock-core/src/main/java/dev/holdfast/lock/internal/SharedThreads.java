package dev.holdfast.lock.internal;

import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Tells when a thread waits that serves many others: an event loop of Netty or Vert.x, or a thread on which Reactor or
 * Kotlin's coroutines allow no blocking. All requests that it serves stand still meanwhile.
 */
final class SharedThreads {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.lock");

    private static final String OF_REACTOR = "reactor.core.scheduler.NonBlocking";
    private static final String OF_COROUTINES = "kotlinx.coroutines.scheduling.";

    /** Threads that these libraries make have classes of their own. */
    private static final ClassValue<Boolean> NEVER_BLOCKED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            for (Class<?> each = type; each != null; each = each.getSuperclass())
                for (Class<?> face : each.getInterfaces()) if (face.getName().equals(OF_REACTOR)) return true;
            return false;
        }
    };

    /** The methods that were told of. */
    private static final Set<String> TOLD = PinnedMap.newSet();

    private SharedThreads() {}

    /** To be called by a thread of a class of its own that is about to wait. */
    static void waits(Thread thread) {
        if (!isShared(thread)) return;
        Optional<StackWalker.StackFrame> call = call();
        String method = call.map(StackWalker.StackFrame::getMethodName).orElse("the call");
        if (TOLD.add(method))
            LOG.log(
                    Level.WARNING,
                    "{0} waits on thread {1}, which serves other requests too: none of them goes on meanwhile."
                            + " {2}.",
                    method,
                    thread.getName(),
                    advice(method, call.filter(SharedThreads::hasAsyncVariant).isPresent()));
    }

    private static String advice(String method, boolean hasAsyncVariant) {
        if (method.equals("close")) return "There, call releaseAsync on a lease, and close nothing else";
        return hasAsyncVariant ? "There, call " + method + "Async" : "Call it on a thread that may block";
    }

    private static boolean hasAsyncVariant(StackWalker.StackFrame call) {
        String name = call.getMethodName() + "Async";
        try {
            return Arrays.stream(call.getDeclaringClass().getMethods())
                    .anyMatch(method -> method.getName().equals(name));
        } catch (LinkageError e) {
            // A signature names a class of an optional dependency.
            return false;
        }
    }

    private static boolean isShared(Thread thread) {
        return NEVER_BLOCKED.get(thread.getClass())
                || thread.getName().toLowerCase(Locale.ROOT).contains("eventloop")
                || (thread.getClass().getName().startsWith(OF_COROUTINES) && computesCoroutines(thread));
    }

    /** Coroutines that compute and coroutines that block share their threads. Only their library knows what one does now. */
    private static boolean computesCoroutines(Thread thread) {
        try {
            return (boolean) Class.forName(
                            OF_COROUTINES + "CoroutineSchedulerKt",
                            true,
                            thread.getClass().getClassLoader())
                    .getMethod("mayNotBlock", Thread.class)
                    .invoke(null, thread);
        } catch (ReflectiveOperationException | LinkageError e) {
            return true;
        }
    }

    /** The method that the application has called. */
    private static Optional<StackWalker.StackFrame> call() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.takeWhile(frame -> frame.getClassName().startsWith("dev.holdfast."))
                        .filter(frame -> !frame.getMethodName().startsWith("lambda$"))
                        .reduce((inner, outer) -> outer));
    }
}
