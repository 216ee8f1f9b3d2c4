package dev.holdfast.examples.check.history;

import java.util.Locale;

/** What is broken on purpose in a run. */
public enum Fault {
    KILL("a client is killed while it holds locks"),
    PAUSE("a client is stopped while it holds locks, and then writes"),
    CUT("the connections of a client are reset"),
    PARTITION("a client and its server do not hear each other"),
    SLOW("the link of a client is slow, and not equally so in both directions"),
    CRASH("a server is killed"),
    FREEZE("a server is stopped for a while"),
    RESTART("the server restarts without its data"),
    CLOCK("the clock of the servers is set forward or back");

    private final String text;

    Fault(String text) {
        this.text = text;
    }

    /** One line for people. */
    public String text() {
        return text;
    }

    /** Whether it touches nothing but the clients, so that it may be tried with a server of somebody else. */
    public boolean sparesServers() {
        return compareTo(CRASH) < 0;
    }

    /** Whether the mild phase has this kind of fault. */
    public boolean canBeMild() {
        return (sparesServers() && this != KILL) || this == RESTART;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
