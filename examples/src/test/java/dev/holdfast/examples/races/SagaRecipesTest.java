package dev.holdfast.examples.races;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.rig.LocalRedis;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The sagas of {@code docs/features/sagas.md} as printed, under faults, with the classes in {@code examples/recipes}. */
@Tag("long")
@Timeout(120)
final class SagaRecipesTest {

    /**
     * A service whose effects go to {@code seen}. A test makes a call fail by overriding {@code perform}, in which {@code
     * arrive} is the request's arrival at the service.
     */
    private static final String SERVICES = """
            Connection database = DriverManager.getConnection("jdbc:h2:mem:");
            database.createStatement().execute(BankService.GATE.ddl());
            database.setAutoCommit(false);
            class Remote implements Checkout.Service, BankService.Ledger {
                final Set<String> charged = new HashSet<>();
                public void charge(Connection connection, String order, String key) {
                    charged.add(key);
                    seen.add(key.replaceAll(".*:", ""));
                }
                public void refund(Connection connection, String key) {
                    charged.remove(key);
                    seen.add(key.replaceAll(".*:", "undo "));
                }
                public boolean isCharged(Connection connection, String key) { return charged.contains(key); }
                void arrive(String order, String key) throws SQLException {
                    try {
                        BankService.perform(database, this, order, key);
                        database.commit();
                    } finally {
                        database.rollback();
                    }
                }
                public void perform(String order, String key) throws Exception { arrive(order, key); }
                public void undo(String actionKey, String key) throws Exception {
                    for (int delivery = 0; delivery < 2; delivery++) BankService.undo(database, this, actionKey, key);
                    database.commit();
                }
            }
            Map<String, Checkout.Status> statuses = new HashMap<>();
            Checkout.Orders orders = new Checkout.Orders() {
                public Optional<Checkout.Status> status(String order) { return Optional.ofNullable(statuses.get(order)); }
                public void save(String order, Checkout.Status status) { statuses.put(order, status); }
            };
            List<Runnable> recoveries = new ArrayList<>();
            ScheduledExecutorService scheduler = new ScheduledThreadPoolExecutor(0) {
                public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
                    recoveries.add(task);
                    return null;
                }
            };
            """;

    /** Declares {@code sales}, which sells the last unit through {@code bank} and {@code carrier}. */
    private static final String SALES = """
            holdfast.counter("stock:4711").initialize(1);
            var sales = SagaRunner.builder(holdfast.locks(), holdfast.counters(), Sale.saga(holdfast, bank, carrier))
                    .compensation(1, Duration.ofMillis(1)).build();
            """;

    /** Runs a sale for each of {@code ids}, and reports the outcomes and the stock. */
    private static final String SELL = """
            for (String id : ids) seen.add(sales.run(id, new Sale.Cart(id, "")).getClass().getSimpleName());
            seen.add(holdfast.bounded("stock:4711", 0, Long.MAX_VALUE).get());
            """;

    private static final String SALE = SALES + SELL;

    private static final String RESERVED_FOR = "Duration.ofMinutes(10)";

    @TempDir
    Path classes;

    private final LocalRedis redis = LocalRedis.startProcess();
    private Holdfast holdfast = Holdfast.connect(redis.uri());

    @AfterEach
    void close() {
        try (redis) {
            holdfast.close();
        }
    }

    private List<Object> run(String use) throws Exception {
        return run(use, RESERVED_FOR);
    }

    private List<Object> run(String use, String reservedFor) throws Exception {
        return Recipes.run(
                classes,
                holdfast,
                redis,
                Recipes.block("class Checkout", "features/sagas.md")
                        + Files.readString(Path.of("recipes/Sale.java")).replace(RESERVED_FOR, reservedFor)
                        + Files.readString(Path.of("recipes/BankService.java"))
                        + SERVICES
                        + "try (database) {" + use + "}");
    }

    @Test
    void aParcelThatIsAcceptedAfterAllIsRecalledBeforeTheRefund() throws Exception {
        assertThat(run("""
                        Remote carrier = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                arrive(order, key);
                                throw new TimeoutException();
                            }
                        };
                        seen.add(new Checkout(holdfast, scheduler, orders, new Remote(), new Remote(), carrier).place("4711").name());
                        """))
                .containsExactly("reserve", "charge", "ship", "undo ship", "undo charge", "undo reserve", "CANCELLED");
    }

    @Test
    void aChargeThatArrivesAfterItsRefundIsRefused() throws Exception {
        assertThat(run("""
                        List<Callable<?>> underWay = new ArrayList<>();
                        Remote bank = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                underWay.add(() -> { arrive(order, key); return "arrived"; });
                                throw new TimeoutException();
                            }
                        };
                        seen.add(new Checkout(holdfast, scheduler, orders, new Remote(), bank, new Remote()).place("4711").name());
                        try { seen.add(underWay.get(0).call()); } catch (IllegalStateException e) { seen.add("refused"); }
                        """)).containsExactly("reserve", "undo reserve", "CANCELLED", "refused");
    }

    @Test
    void anOrderWhoseCompensationKeepsFailingNeedsAnOperator() throws Exception {
        assertThat(run("""
                        Remote carrier = new Remote() {
                            public void perform(String order, String key) throws Exception { throw new TimeoutException(); }
                            public void undo(String actionKey, String key) throws Exception { throw new TimeoutException(); }
                        };
                        seen.add(new Checkout(holdfast, scheduler, orders, new Remote(), new Remote(), carrier).place("4711").name());
                        """)).containsExactly("reserve", "charge", "NEEDS_OPERATOR");
    }

    @Test
    void anOrderIsPendingInAnOutageAndIsThenShippedByRecoveryAndChargedOnce() throws Exception {
        holdfast.close();
        holdfast = Holdfast.builder(redis.uri()).patience(Duration.ofSeconds(1)).connect();
        assertThat(run("""
                        AtomicBoolean first = new AtomicBoolean(true);
                        Remote bank = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                arrive(order, key);
                                if (first.getAndSet(false)) redis.command("CONFIG", "SET", "min-replicas-to-write", "1");
                            }
                        };
                        Checkout checkout = new Checkout(holdfast, scheduler, orders, new Remote(), bank, new Remote());
                        seen.add(checkout.place("4711").name());
                        redis.command("CONFIG", "SET", "min-replicas-to-write", "0");
                        org.awaitility.Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
                            recoveries.forEach(Runnable::run);
                            return seen.contains("ship");
                        });
                        seen.add(checkout.place("4711").name());
                        """)).containsExactly("reserve", "charge", "PENDING", "ship", "CONFIRMED");
    }

    @Test
    void theLastUnitReturnsAfterADeclinedCardAndIsSoldOnce() throws Exception {
        assertThat(run("""
                        List<String> ids = List.of("declined", "order:1", "too late");
                        Remote carrier = new Remote();
                        Remote bank = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                if (order.equals("declined")) throw new IllegalStateException("declined");
                                arrive(order, key);
                            }
                        };
                        """ + SALE)).containsExactly("Compensated", "charge", "ship", "Completed", "Compensated", 0L);
    }

    @Test
    void aSaleWhoseReservationExpiresDuringThePaymentIsRefunded() throws Exception {
        assertThat(run("""
                        List<String> ids = List.of("4711");
                        Remote carrier = new Remote();
                        Remote bank = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                arrive(order, key);
                                org.awaitility.Awaitility.await().until(() -> holdfast.bounded("stock:4711", 0, 1).get() == 1);
                            }
                        };
                        """ + SALE, "BoundedCounter.MIN_LEASE"))
                .containsExactly("charge", "undo charge", "Compensated", 1L);
    }

    @Test
    void aUnitIsRefundedAndReturnsOnceIfOnlyTheRepliesToItsCommitAreLost() throws Exception {
        holdfast.close();
        holdfast = Holdfast.builder(redis.uri())
                .patience(Duration.ofSeconds(1))
                .transport(SagaRecipesTest::losingRepliesToCommits)
                .connect();
        assertThat(run("var ids = List.of(\"4711\"); Remote bank = new Remote(), carrier = new Remote();" + SALE))
                .containsExactly("charge", "undo charge", "Compensated", 1L);
    }

    @Test
    void aCommittedUnitReturnsOnceIfItsParcelIsRecalled() throws Exception {
        assertThat(run("""
                        List<String> ids = List.of("4711");
                        Remote bank = new Remote(), carrier = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                arrive(order, key);
                                throw new TimeoutException();
                            }
                        };
                        """ + SALE)).containsExactly("charge", "ship", "undo ship", "undo charge", "Compensated", 1L);
    }

    @Test
    void theUnitOfAParcelThatCannotBeRecalledIsNotSoldAgain() throws Exception {
        assertThat(run("""
                        List<String> ids = List.of("4711", "next");
                        Remote bank = new Remote(), carrier = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                arrive(order, key);
                                throw new TimeoutException();
                            }
                            public void undo(String actionKey, String key) throws Exception { throw new TimeoutException(); }
                        };
                        """ + SALES + """
                        // Ends the reservation as its expiry would, unless it is committed.
                        String reservation = sales.run("4711", new Sale.Cart("4711", "")).context().reservationId();
                        holdfast.bounded("stock:4711", 0, Long.MAX_VALUE).reservation(reservation).cancel();
                        """ + SELL)).containsExactly("charge", "ship", "Stuck", "Compensated", 0L);
    }

    @Test
    void aDeclinedOrderThatRunsAgainAfterTheRetentionIsNotShipped() throws Exception {
        assertThat(run("""
                        AtomicInteger charges = new AtomicInteger();
                        Remote carrier = new Remote(), bank = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                if (charges.incrementAndGet() == 1) throw new IllegalStateException("declined");
                                arrive(order, key);
                            }
                        };
                        """ + SALES.replace(".build()", ".retention(Duration.ofMillis(500)).build()") + """
                        var last = org.awaitility.Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1))
                                .until(() -> sales.run("4711", new Sale.Cart("4711", "")), outcome -> charges.get() > 1);
                        seen.add(last.getClass().getSimpleName());
                        seen.add(holdfast.bounded("stock:4711", 0, Long.MAX_VALUE).get());
                        """))
                .containsExactly("Compensated", 1L);
    }

    @Test
    void aStuckOrderThatIsRefundedByHandAndForgottenIsNotShippedEvenWithoutItsStatus() throws Exception {
        assertThat(run("""
                        AtomicBoolean down = new AtomicBoolean(true);
                        Remote bank = new Remote(), carrier = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                if (down.get()) throw new TimeoutException();
                                arrive(order, key);
                            }
                            public void undo(String actionKey, String key) throws Exception { throw new TimeoutException(); }
                        };
                        List<String> ids = List.of("4711");
                        """ + SALES + "sales.run(\"4711\", new Sale.Cart(\"4711\", \"\"));" + """
                        bank.refund(database, "sale:4711:charge");
                        holdfast.bounded("stock:4711", 0, Long.MAX_VALUE).tryAdd(1);
                        seen.add(sales.forget("4711"));
                        down.set(false);
                        """ + SELL))
                .startsWith("charge", "undo charge", true)
                .doesNotContain("ship")
                .endsWith("Compensated", 1L);
    }

    @Test
    void aConfirmedOrderIsNotRefundedIfItIsPlacedAgainAfterItsOutcomeIsGone() throws Exception {
        assertThat(run("""
                        AtomicBoolean down = new AtomicBoolean();
                        Remote bank = new Remote() {
                            public void perform(String order, String key) throws Exception {
                                if (down.get()) throw new TimeoutException();
                                arrive(order, key);
                            }
                        };
                        Checkout checkout = new Checkout(holdfast, scheduler, orders, new Remote(), bank, new Remote());
                        seen.add(checkout.place("4711").name());
                        seen.add(checkout.runner.forget("4711"));
                        down.set(true);
                        seen.add(checkout.place("4711").name());
                        """)).containsExactly("reserve", "charge", "ship", "CONFIRMED", true, "CONFIRMED");
    }

    private static RedisTransport losingRepliesToCommits(RedisTransport transport) {
        return (RedisTransport) Proxy.newProxyInstance(
                RedisTransport.class.getClassLoader(), new Class<?>[] {RedisTransport.class}, (proxy, method, args) -> {
                    Object reply = method.invoke(transport, args);
                    boolean isCommit = args != null
                            && Arrays.stream(args)
                                    .anyMatch(arg -> arg instanceof List<?> words && words.contains("committed"));
                    if (!isCommit) return reply;
                    return ((CompletionStage<?>) reply)
                            .thenCompose(lost ->
                                    CompletableFuture.failedFuture(new OutcomeUnknownException("no reply", null)));
                });
    }
}
