package dev.holdfast.lock.exploration;

import dev.holdfast.lock.LeaseOptions;
import java.time.Duration;

/** What the clients of a run do if nothing goes wrong. */
enum Setting {
    TWO_CLIENTS("two clients, twice each", 2, 1, 2),
    THREE_CLIENTS("three clients, once each", 3, 1, 1),
    TWO_THREADS("two threads in each of two clients", 2, 2, 1),
    LONG_WORK("two clients that have to renew", 2, 1, 1),
    IMPATIENCE("two clients that do not wait for long", 2, 1, 2),
    RETENTION("two clients that retain the lock", 2, 1, 2),
    CLUSTER("two clients on a cluster, where nobody counts subscribers", 2, 1, 2);

    static final Duration LEASE = Duration.ofSeconds(4);

    private final String text;
    final int clients;

    /** How many threads of each client use the lock. */
    final int threads;

    /** How often each of them acquires it. */
    final int rounds;

    Setting(String text, int clients, int threads, int rounds) {
        this.text = text;
        this.clients = clients;
        this.threads = threads;
        this.rounds = rounds;
    }

    /** How long each hold lasts. */
    Duration work() {
        return this == LONG_WORK ? LEASE.multipliedBy(3).dividedBy(2) : Duration.ofMillis(10);
    }

    /** How many faults a run has in the tests of every build. */
    int usualFaults() {
        return this == TWO_THREADS ? 2 : 1;
    }

    LeaseOptions options() {
        LeaseOptions plain = LeaseOptions.defaults().withDuration(LEASE);
        return this == RETENTION ? plain.withRetention(Duration.ofSeconds(1)) : plain;
    }

    @Override
    public String toString() {
        return text;
    }
}
