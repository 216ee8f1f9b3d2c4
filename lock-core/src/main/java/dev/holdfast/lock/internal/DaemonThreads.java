package dev.holdfast.lock.internal;

/**
 * Creates the library's own threads. The first caller starts them, but they may serve other applications after it. So
 * they inherit nothing from that caller that would keep its classes from being unloaded.
 */
public final class DaemonThreads {

    private DaemonThreads() {}

    /** Returns a daemon thread that is not started. Its context class loader is the library's own. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(DaemonThreads.class.getClassLoader());
        return thread;
    }
}
