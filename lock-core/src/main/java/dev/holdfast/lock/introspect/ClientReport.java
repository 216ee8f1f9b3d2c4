package dev.holdfast.lock.introspect;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.inspect.Origin;
import dev.holdfast.lock.internal.SystemRandom;
import dev.holdfast.lock.spi.OwnerId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One client's answer to a query.
 *
 * @param process the process that the client runs in
 * @param held its holds, as far as the query asks for them
 * @param wanted its waiting callers; those that wait for the same name are in order
 */
public record ClientReport(ProcessInfo process, List<HoldReport> held, List<WaitReport> wanted) {

    /** Most holds, and most waiting callers, in one report. */
    public static final int MAX_ENTRIES = 1000;

    public ClientReport {
        held = List.copyOf(held);
        wanted = List.copyOf(wanted);
    }

    Origin origin(String client, Caller caller, String trace) {
        return new Origin(
                shortOf(client),
                Optional.of(process.application()).filter(each -> !each.isEmpty()),
                Optional.of(process.host()),
                OptionalLong.of(process.pid()),
                caller.isThread() ? Optional.of(caller.toString()) : Optional.empty(),
                Optional.of(trace).filter(each -> !each.isEmpty()));
    }

    /** The holds and waits that are in both reports. */
    ClientReport intersection(ClientReport later) {
        return new ClientReport(
                process,
                later.held.stream()
                        .filter(each -> held.stream().anyMatch(each::isSame))
                        .toList(),
                later.wanted.stream()
                        .filter(each -> wanted.stream().anyMatch(each::isSame))
                        .toList());
    }

    static String shortOf(String client) {
        return new OwnerId(client, 0, Duration.ZERO).shortClient();
    }

    /**
     * One hold, as its client reports it.
     *
     * @param owner the number of its owner id, which several readers may share
     * @param token its fencing token; also set for permits, where it has no use
     * @param held how long it has been held
     * @param trace id of the trace it belongs to; empty if there is none
     */
    public record HoldReport(Subject subject, long owner, long token, Duration held, Caller caller, String trace) {

        /** Whether both reports are about the same hold, at different times. */
        boolean isSame(HoldReport other) {
            return subject.equals(other.subject)
                    && owner == other.owner
                    && token == other.token
                    && caller.equals(other.caller);
        }
    }

    /**
     * One waiting caller, as its client reports it.
     *
     * @param permits number of permits it waits for; 1 for locks
     * @param began when the wait began, on the monotonic clock of that client
     * @param waited how long it has waited
     * @param trace id of the trace it belongs to; empty if there is none
     */
    public record WaitReport(Subject subject, int permits, long began, Duration waited, Caller caller, String trace) {

        /** Whether both reports are about the same wait, at different times. */
        boolean isSame(WaitReport other) {
            return subject.equals(other.subject) && began == other.began && caller.equals(other.caller);
        }
    }

    /**
     * The call that a hold or a waiting request comes from.
     *
     * @param thread id of the thread that made the call; 0 if the call was asynchronous
     * @param threadName empty if the call was asynchronous or the thread has no name
     */
    public record Caller(long thread, String threadName) {

        /** An unknown or asynchronous caller. */
        static final Caller NONE = new Caller(0, "");

        boolean isThread() {
            return thread != 0;
        }

        @Override
        public String toString() {
            return threadName + '#' + thread;
        }
    }

    /**
     * The process that a client runs in.
     *
     * @param jvm a random id: processes in two containers may share both process number and host name
     * @param application the application's name; empty if it has none
     */
    record ProcessInfo(String jvm, String host, long pid, String application) {

        private static final String JVM = Long.toHexString(SystemRandom.INSTANCE.nextLong());

        /** This process. The first call may block to look up the host's name. */
        static ProcessInfo here(String application) {
            return new ProcessInfo(JVM, Host.NAME, ProcessHandle.current().pid(), application);
        }

        private static final class Host {

            static final String NAME = name();

            private static String name() {
                try {
                    return InetAddress.getLocalHost().getHostName();
                } catch (UnknownHostException e) {
                    return "localhost";
                }
            }
        }
    }
}
