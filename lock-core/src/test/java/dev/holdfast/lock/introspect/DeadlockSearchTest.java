package dev.holdfast.lock.introspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.inspect.Deadlock;
import dev.holdfast.lock.introspect.ClientReport.Caller;
import dev.holdfast.lock.introspect.ClientReport.HoldReport;
import dev.holdfast.lock.introspect.ClientReport.ProcessInfo;
import dev.holdfast.lock.introspect.ClientReport.WaitReport;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseInspector;
import dev.holdfast.lock.spi.NamePage;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Standing;
import dev.holdfast.lock.testing.Logs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A deadlock search queries all clients, twice, and logs what it could not see. */
class DeadlockSearchTest {

    private static final Subject A = new Subject(Kind.LOCK, "a");
    private static final Subject B = new Subject(Kind.LOCK, "b");

    private static final String LOGGER = "dev.holdfast.lock.inspect";

    private final Clients clients = new Clients();

    /** A client with one thread that holds one lock and waits for the other. */
    private static ClientReport report(long thread, Subject holds, long owner, Subject wants, long began) {
        Caller caller = new Caller(thread, "t" + thread);
        return new ClientReport(
                new ProcessInfo("jvm", "host", 1, ""),
                List.of(new HoldReport(holds, owner, 256 * owner, Duration.ZERO, caller, "")),
                List.of(new WaitReport(wants, 1, began, Duration.ZERO, caller, "")));
    }

    private List<Deadlock> search(Map<String, ClientReport> first, Map<String, ClientReport> second) {
        clients.rounds = List.of(first, second);
        ClientQueries queries = new ClientQueries(clients);
        clients.queries = queries;
        return queries.inspector().findDeadlocks();
    }

    private static final ClientReport ONE = report(1, A, 1, B, 10);
    private static final ClientReport TWO = report(2, B, 1, A, 20);

    @Test
    void aDeadlockSeenInBothRoundsIsReported() {
        Map<String, ClientReport> both = Map.of("one", ONE, "two", TWO);
        assertThat(search(both, both)).hasSize(1);
    }

    @Test
    @DisplayName(
            "Answers from different moments that only look like a deadlock are not reported: the wait has changed meanwhile")
    void aWaitThatEndedBetweenTheRoundsIsNoDeadlock() {
        Map<String, ClientReport> first = Map.of("one", ONE, "two", TWO);
        Map<String, ClientReport> second = Map.of("one", ONE, "two", report(2, B, 1, A, 21));
        assertThat(search(first, second)).isEmpty();
    }

    @Test
    void aHoldThatEndedBetweenTheRoundsIsNoDeadlock() {
        Map<String, ClientReport> first = Map.of("one", ONE, "two", TWO);
        Map<String, ClientReport> second = Map.of("one", report(1, A, 2, B, 10), "two", TWO);
        assertThat(search(first, second)).isEmpty();
    }

    @Test
    void aClientThatMissesTheSecondRoundIsNotInADeadlock() {
        assertThat(search(Map.of("one", ONE, "two", TWO), Map.of("two", TWO))).isEmpty();
    }

    @Test
    void aDeadlockBehindThousandsOfClientsAndNamesIsFound() {
        Map<String, ClientReport> fleet = new HashMap<>(Map.of("one", ONE, "two", TWO));
        for (int i = 0; i < 2500; i++) {
            clients.ids.add(0, "other" + i);
            fleet.put("other" + i, report(100 + i, Subject.lock("held" + i), 1, Subject.lock("wanted" + i), 1));
        }
        assertThat(search(fleet, fleet)).hasSize(1);
        assertThat(clients.inspected).hasSize(2502);
    }

    @Test
    void theNextBatchWaitsForThePreviousOne() {
        for (int i = 0; i < 700; i++) clients.ids.add("other" + i);
        clients.paused = true;
        CompletionStage<List<Deadlock>> found = clients.queries.inspector().findDeadlocksAsync();
        assertThat(clients.asked).isEqualTo(500);
        clients.timeouts.get(0).run();
        assertThat(clients.asked).isEqualTo(702);
        clients.timeouts.get(1).run();
        assertThat(found.toCompletableFuture()).isCompletedWithValue(List.of());
    }

    @Test
    void clientsThatDoNotReplyAreLogged() {
        assertGap(Map.of("two", TWO), "1 of 2 clients did not reply");
    }

    @Test
    void aTruncatedReportIsLogged() {
        List<WaitReport> waits = Collections.nCopies(1000, ONE.wanted().get(0));
        assertGap(
                Map.of("one", new ClientReport(ONE.process(), List.of(), waits), "two", TWO),
                "1 of 2 clients have too many waiting callers");
    }

    @Test
    void truncatedLeasesAreLoggedOnlyIfWaitingThreadsHoldThem() {
        HoldReport own = ONE.held().get(0);
        Subject other = Subject.lock("other");
        List<HoldReport> holds = new ArrayList<>(
                Collections.nCopies(1000, new HoldReport(other, 1, 1, own.held(), own.caller(), own.trace())));
        assertGap(
                Map.of("one", new ClientReport(ONE.process(), holds, ONE.wanted()), "two", TWO),
                "1 of 2 clients have waiting callers with too many leases");

        holds.set(999, TWO.held().get(0));
        Map<String, ClientReport> reports =
                Map.of("one", new ClientReport(ONE.process(), holds, ONE.wanted()), "two", TWO);
        clients.asked = 0;
        try (Logs logs = Logs.of(LOGGER)) {
            assertThat(search(reports, reports)).isEmpty();
            assertThat(logs.warnings()).noneMatch(warning -> warning.contains("too many leases"));
        }
    }

    @Test
    void aTruncatedQueueIsLogged() {
        clients.complete = false;
        assertGap(Map.of("one", ONE, "two", TWO), "2 of 2 names have too many holders or waiters");
    }

    private void assertGap(Map<String, ClientReport> reports, String gap) {
        try (Logs logs = Logs.of(LOGGER)) {
            assertThat(search(reports, reports)).isEmpty();
            assertThat(logs.warnings()).anyMatch(warning -> warning.contains(gap));
        }
    }

    /** Both clients and their store, which says that each holds its lock and waits for the other's. */
    private static final class Clients implements LocalClient, LeaseInspector {

        private List<Map<String, ClientReport>> rounds = List.of();
        private ClientQueries queries = new ClientQueries(this);
        private final List<String> ids = new ArrayList<>(List.of("one", "two"));
        private final List<String> inspected = new ArrayList<>();
        private final List<Runnable> timeouts = new ArrayList<>();
        private boolean complete = true;
        private boolean paused;
        private int asked;

        private static OwnerId owner(String client) {
            return new OwnerId(client, 1, Duration.ofSeconds(3));
        }

        @Override
        public CompletionStage<Standing> inspect(Kind kind, String name) {
            inspected.add(name);
            if (name.startsWith("wanted"))
                return CompletableFuture.completedFuture(new Standing(List.of(), List.of(), 0, true));
            OwnerId holder = owner(name.equals("a") ? "one" : "two");
            OwnerId waiter = new OwnerId(name.equals("a") ? "two" : "one", 2, Duration.ofSeconds(3));
            return CompletableFuture.completedFuture(new Standing(
                    List.of(new Standing.Holder(holder, 1, Duration.ZERO, Duration.ofSeconds(1))),
                    List.of(new Standing.Waiter(waiter, Duration.ZERO)),
                    0,
                    complete));
        }

        @Override
        public CompletionStage<List<String>> clients(int limit) {
            return CompletableFuture.completedFuture(ids.stream().limit(limit).toList());
        }

        @Override
        public CompletionStage<Boolean> tell(String client, String message) {
            Message.Ask ask = (Message.Ask) Message.parse(message).orElseThrow();
            int round = asked++ / ids.size();
            if (paused) return CompletableFuture.completedFuture(true);
            ClientReport report = rounds.get(round).get(client);
            if (report == null) return CompletableFuture.completedFuture(false);
            queries.heard(new Message.Answer(ask.question(), report).text());
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public CompletionStage<NamePage> names(Kind kind, String prefix, String cursor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<OptionalLong> revoke(String name, OwnerId owner, String by) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String id() {
            return "asker";
        }

        @Override
        public String application() {
            return "";
        }

        @Override
        public LeaseInspector store() {
            return this;
        }

        @Override
        public <T> CompletionStage<T> ask(Supplier<CompletionStage<T>> verb) {
            return verb.get();
        }

        @Override
        public Duration patience() {
            return Duration.ofSeconds(1);
        }

        @Override
        public void after(Duration delay, Runnable task) {
            timeouts.add(task);
        }

        @Override
        public void callback(Runnable task) {
            task.run();
        }

        @Override
        public List<HoldReport> held(Optional<Subject> about) {
            return List.of();
        }

        @Override
        public List<WaitReport> wanted(Optional<Subject> about) {
            return List.of();
        }

        @Override
        public void askedToYield(Subject subject, long owner, String by) {}
    }
}
