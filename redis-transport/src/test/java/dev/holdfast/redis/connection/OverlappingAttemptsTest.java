package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How soon a client finds an address that has moved, and what that costs, in virtual time. */
@Tag("long")
class OverlappingAttemptsTest {

    private static final long MILLI = Duration.ofMillis(1).toNanos();
    private static final long CONNECT_TIMEOUT = 10_000 * MILLI;

    @ParameterizedTest
    @ValueSource(ints = {100, 500, 2000, 3000, 3500, 5000, 15_000, 60_000})
    void aHolderReachesTheNewHostWithinThePause(int timeout) {
        for (boolean closes : List.of(false, true)) {
            for (int move = 0; move <= 28_000; move += 950) {
                Client client = new Client(timeout);
                client.vanish(closes);
                client.pass(move);
                client.moveAddress();
                client.pass(Math.max(2500, 6000 - move));
                assertThat(client.reachedNewHost)
                        .as("closes: %s, moved after %d ms", closes, move)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAHolderOverlapsItsAttempts(boolean closes) {
        Client client = new Client(3000);
        client.holds = false;
        client.vanish(closes);
        client.pass(9000);
        assertThat(client.attempts).isEqualTo(closes ? 0 : 1);

        client.holds = true;
        client.attempts = 0;
        client.pass(15_000);
        assertThat(client.attempts).isBetween(9, 11);

        client.holds = false;
        client.attempts = 0;
        client.pass(5000);
        assertThat(client.attempts).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {3000, 10_000, 30_000, 60_000})
    void aStalledServerHasFewProbesWhateverTheTimeout(int timeout) {
        Client client = new Client(timeout);
        client.stalled = true;
        for (int millis = 0; millis < 8 * timeout; millis += 100) {
            client.pass(100);
            assertThat(client.open).as("the connection and its probes").hasSizeLessThanOrEqualTo(5);
        }
        assertThat(client.attempts).isGreaterThan(10);
    }

    @Test
    void aMovedAddressIsFoundOverALinkThatIsTooSlowForShortProbes() {
        Client client = new Client(30_000);
        client.roundTrip = 4000 * MILLI;
        client.vanish(false);
        client.pass(6000);
        client.moveAddress();
        client.pass(16_000);
        assertThat(client.reachedNewHost).isTrue();
    }

    @Test
    void aSlowLinkStillReconnectsAndTheLosersAreClosed() {
        Client client = new Client(3000);
        client.handshake = 8000 * MILLI;
        client.connection.drop();
        client.pass(8100);
        assertThat(client.connection.isUp()).isTrue();
        assertThat(client.attempts).isEqualTo(5);
        client.pass(10_000);
        assertThat(client.open).hasSize(1);
        assertThat(client.reopened).isEqualTo(1);
    }

    @Test
    void theWinnerReplacesTheBrokenConnectionAndCountsAsAReconnect() {
        Client client = new Client(3000);
        Client.Socket first = client.open.get(0);
        client.vanish(true);
        client.pass(1000);
        client.moveAddress();
        client.pass(20_000);
        assertThat(client.open).hasSize(1).doesNotContain(first);
        assertThat(client.reopened).isEqualTo(1);
        assertThat(client.activity.reconnects()).isPositive();
    }

    @Test
    void closingEndsTheAttempts() {
        Client client = new Client(3000);
        client.vanish(true);
        client.moveAddress();
        client.handshake = 1000 * MILLI;
        client.connection.drop();
        client.pass(500);
        client.connection.close();
        client.pass(20_000);
        assertThat(client.attempts).isZero();
        assertThat(client.open).isEmpty();
    }

    /** Sends an untimed command every second, as the probe of the grace period does. The first comes as late as it can. */
    private static final class Client {

        final VirtualTime time = new VirtualTime();
        final Activity activity = new Activity(time);
        final List<Socket> open = new ArrayList<>();
        final CommandConnection connection;
        boolean holds = true;
        long handshake = MILLI;
        long roundTrip = MILLI;

        /** Whether the server accepts connections but executes no commands. */
        boolean stalled;

        boolean reachedNewHost;
        int attempts;
        int reopened;

        /** The hosts are numbered; those up to this one have vanished. */
        private int vanished;

        private int address = 1;

        Client(int timeout) {
            LeaseHolder holder = new LeaseHolder() {
                @Override
                public boolean holds(Predicate<String> names) {
                    return true;
                }

                @Override
                public boolean holdsLease() {
                    return holds;
                }
            };
            activity.track("holder", holder.onResumed(() -> {}), () -> {});
            connection = new SupervisedConnection(new Socket(Duration.ofMillis(timeout)), activity, time);
            connection.whenReopened(() -> {
                reopened++;
                send();
            });
            tick();
            pass(10);
        }

        private void tick() {
            send();
            time.schedule(1000 * MILLI, this::tick);
        }

        private void send() {
            var _ = connection.write(List.of("EVALSHA"), true);
        }

        void vanish(boolean closes) {
            vanished = address;
            if (closes) connection.drop();
        }

        void moveAddress() {
            address++;
        }

        void pass(int millis) {
            time.advance(Duration.ofMillis(millis));
        }

        /** Completes with the host, or fails after the connect timeout. */
        private CompletableFuture<Integer> connect() {
            CompletableFuture<Integer> connected = new CompletableFuture<>();
            int host = address;
            if (host > vanished) time.schedule(handshake, () -> connected.complete(host));
            else time.schedule(CONNECT_TIMEOUT, () -> connected.completeExceptionally(new IOException("timed out")));
            return connected;
        }

        /** Reconnects with one attempt at a time, as the client libraries do. */
        final class Socket implements CommandConnection {

            private final Duration timeout;
            private final PendingCommands pending;
            private Runnable whenReopened = () -> {};
            private int host = address;
            private boolean broken;

            Socket(Duration timeout) {
                this.timeout = timeout;
                pending = new PendingCommands(
                        time, timeout, ServerErrors::classify, thread -> false, this::drop, this::openAnother);
                open.add(this);
            }

            @Override
            public CompletionStage<List<String>> command(List<String> parts) {
                return command(parts, false);
            }

            @Override
            public CompletionStage<List<String>> command(List<String> parts, boolean untimed) {
                if (broken) return CompletableFuture.failedFuture(new IOException("not connected"));
                PendingCommands.Command command = pending.begin(parts, null, untimed, false, failure -> {});
                command.markSent();
                if (host > vanished && !stalled) {
                    reachedNewHost |= host > 1 && untimed;
                    time.schedule(roundTrip, () -> command.received(List.of("1"), null));
                }
                return command.outcome();
            }

            @Override
            public CompletionStage<CommandConnection> openAnother(Duration extraTimeout) {
                attempts++;
                return connect().thenApply(reached -> new Socket(timeout.plus(extraTimeout)));
            }

            @Override
            public void whenReopened(Runnable task) {
                whenReopened = task;
            }

            @Override
            public void reportTo(Supervisor supervisor) {
                pending.reportTo(supervisor);
            }

            @Override
            public boolean isUp() {
                return !broken && !pending.isSilent();
            }

            @Override
            public void drop() {
                if (broken) return;
                broken = true;
                pending.broken(new IOException("dropped"));
                reconnect();
            }

            private void reconnect() {
                var _ = connect().whenComplete((reached, failure) -> {
                    if (!open.contains(this)) return;
                    if (failure != null) {
                        reconnect();
                        return;
                    }
                    host = reached;
                    broken = false;
                    whenReopened.run();
                });
            }

            @Override
            public void close() {
                open.remove(this);
                broken = true;
            }
        }
    }
}
