package dev.holdfast.cli.run;

import dev.holdfast.cli.ExitCode;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The signals that are passed on to the command. {@code sun.misc.Signal} is the only way to handle them, and exists in every JDK; it is
 * called by reflection because the compiler warns of it wherever it is named. It refuses QUIT, see {@link QuitSignal}.
 */
public final class Signals {

    private static final List<String> NAMES = List.of("HUP", "INT", "TERM", "USR1", "USR2");

    private Signals() {}

    /** A signal by its name, such as {@code TERM}, and its number. */
    record Received(String name, int number) {

        /** Whether it asks for the end. Services use the other signals to reload, or to reopen a log. */
        boolean terminates() {
            return name.equals("TERM") || name.equals("INT") || name.equals("QUIT");
        }
    }

    /**
     * Passes the signals that this process gets to the handler, each on a thread of its own.
     *
     * @return ends what was started for that
     */
    static Runnable handle(Consumer<Received> handler) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handlers = Class.forName("sun.misc.SignalHandler");
            Constructor<?> named = signal.getConstructor(String.class);
            Method number = signal.getMethod("getNumber");
            Method handle = signal.getMethod("handle", signal, handlers);
            for (String name : NAMES) {
                Object each = named.newInstance(name);
                Received received = new Received(name, (int) number.invoke(each));
                handle.invoke(
                        null,
                        each,
                        Proxy.newProxyInstance(
                                handlers.getClassLoader(), new Class<?>[] {handlers}, (proxy, method, arguments) -> {
                                    if (method.getDeclaringClass() == handlers) handler.accept(received);
                                    return null;
                                }));
            }
        } catch (ReflectiveOperationException e) {
            // Started with -Xrs: then a signal ends this process at once, and the guardian ends the command.
        }
        String dumps = System.getProperty("holdfast.dumps");
        if (dumps == null) return () -> {};
        return QuitSignal.handle(Path.of(dumps), () -> handler.accept(new Received("QUIT", 3)))::interrupt;
    }

    /**
     * Makes the signal kill this process. The JVM would exit with a code instead, and bash goes on with its script after Ctrl-C
     * if the command exits, whatever the code.
     *
     * @return false if the JVM refuses, as for QUIT
     */
    public static boolean restoreDefault(String name) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handlers = Class.forName("sun.misc.SignalHandler");
            Object named = signal.getConstructor(String.class).newInstance(name);
            signal.getMethod("handle", signal, handlers)
                    .invoke(null, named, handlers.getField("SIG_DFL").get(null));
            return true;
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    /** Ends this process by the signal. */
    static void dieOf(Received received) {
        try {
            if (restoreDefault(received.name()))
                new ProcessBuilder("/bin/sh", "-c", "kill -s " + received.name() + " $PPID")
                        .start()
                        .onExit()
                        .join();
        } catch (IOException e) {
            // The exit code has to do.
        }
        // The first process of a container survives such a signal.
        Runtime.getRuntime().halt(ExitCode.ofSignal(received.number()));
    }
}
