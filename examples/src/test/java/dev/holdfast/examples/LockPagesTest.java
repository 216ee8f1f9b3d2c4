package dev.holdfast.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.fence.JdbcFenceGate;
import dev.holdfast.lock.fence.StaleTokenException;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ManualCompiler;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The programs on the manual's pages about locks, fencing, semaphores and production, run as printed. */
@Timeout(120)
@Tag("long")
final class LockPagesTest {

    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final LocalRedis server = LocalRedis.start();
    private final Holdfast holdfast = Holdfast.connect(server.uri());

    @TempDir
    Path classes;

    @AfterEach
    void close() {
        holdfast.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "other-locks", "semaphores"})
    void theFirstExampleOfAPageRuns(String page) throws Exception {
        try (URLClassLoader loader = compile("features/" + page + ".md", "Program", "void main()")) {
            var constructor = loader.loadClass("Program").getDeclaredConstructor();
            Method main = constructor.getDeclaringClass().getDeclaredMethod("main");
            constructor.setAccessible(true);
            main.setAccessible(true);
            main.invoke(constructor.newInstance());
        }
    }

    @Test
    void theHandlerTellsSuccessContentionAndAnOutageApart() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        Runnable work = runs::incrementAndGet;
        try (URLClassLoader loader = compile("features/locks.md", "InvoiceHandler")) {
            Method handle = method(loader, "InvoiceHandler", "handle");
            assertThat(handle.invoke(null, holdfast, 42, work)).isEqualTo(200);
            try (LockLease other = holdfast.lock("invoice:42").tryAcquire().orElseThrow()) {
                assertThat(handle.invoke(null, holdfast, 42, work)).isEqualTo(409);
                assertThat(other.isHeld()).isTrue();
            }
            server.kill();
            assertThat(handle.invoke(null, holdfast, 42, work)).isEqualTo(503);
        }
        assertThat(runs).hasValue(1);
    }

    @Test
    void theSqlOfTheConceptsPageRejectsBothUpdatesOfAStaleHolder() throws Exception {
        String sql = block("start/concepts.md", "sql", "UPDATE");
        List<String> stale =
                sql.replace(":token", "7").replace(":amount", "110").lines().toList();
        List<String> next =
                sql.replace(":token", "8").replace(":amount", "150").lines().toList();
        try (Connection database = invoiceOf100();
                Statement statement = database.createStatement()) {
            assertThat(statement.executeUpdate(stale.get(0))).isOne();
            for (String line : next) statement.execute(line);
            assertThat(statement.executeUpdate(stale.get(2))).isZero();
            assertThat(statement.executeUpdate(stale.get(0))).isZero();
            assertThat(amount(database)).isEqualTo(150);
        }
    }

    @Test
    void aHolderThatLosesItsLeaseAfterItsReadDoesNotOverwriteTheNextHolder() throws Exception {
        try (URLClassLoader loader = compile("features/fencing.md", "FencedInvoices");
                Connection database = invoiceOf100()) {
            Method change = method(loader, "FencedInvoices", "changeAmount");
            LongUnaryOperator add50 = amount -> amount + 50;
            LongUnaryOperator add10AfterAPause = amount -> {
                holdfast.inspector().forceRelease(Subject.lock("invoice:42"), "test");
                try (Holdfast next = Holdfast.connect(server.uri())) {
                    assertThat(change.invoke(null, next, database, 42, add50)).isEqualTo(true);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
                return amount + 10;
            };
            assertThat(change.invoke(null, holdfast, database, 42, add10AfterAPause))
                    .isEqualTo(false);
            assertThat(amount(database)).isEqualTo(150);
        }
    }

    @Test
    void theFencedTransactionCommitsUntilItsGateHasSeenANewerToken() throws Exception {
        try (URLClassLoader loader = compile("features/fencing.md", "FencedTransaction");
                Connection database = invoiceOf100()) {
            method(loader, "FencedTransaction", "createTable").invoke(null, database);
            Method doubleAmount = method(loader, "FencedTransaction", "doubleAmount");
            doubleAmount.invoke(null, holdfast, database);
            assertThat(database.getAutoCommit()).isTrue();
            database.setAutoCommit(false);
            JdbcFenceGate.inDefaultTable().admit(database, "invoice:42", Long.MAX_VALUE);
            database.commit();
            assertThatThrownBy(() -> doubleAmount.invoke(null, holdfast, database))
                    .hasCauseInstanceOf(StaleTokenException.class);
            assertThat(database.getAutoCommit()).isTrue();
            assertThat(amount(database)).isEqualTo(200);
        }
    }

    @Test
    void fencedReadersShutOutAnEarlierWriterAndNoticeALaterOneButDoNotRejectEachOther() throws Exception {
        DistributedReadWriteLock lock = holdfast.readWriteLock("invoice:42");
        try (Connection database = invoiceOf100();
                Statement statement = database.createStatement()) {
            statement.execute(readersSql(0).get(0));
            List<String> staleWriter;
            try (LockLease lease = lock.writeLock().acquire()) {
                staleWriter = readersSql(lease.fencingToken());
                assertThat(statement.executeUpdate(staleWriter.get(1))).isOne();
            }
            List<String> staleReader;
            try (LockLease one = lock.readLock().acquire();
                    LockLease other = lock.readLock().acquire()) {
                List<String> higher = readersSql(Math.max(one.fencingToken(), other.fencingToken()));
                staleReader = readersSql(Math.min(one.fencingToken(), other.fencingToken()));
                assertThat(read(statement, higher)).containsExactly(100L);
                assertThat(statement.executeUpdate(staleWriter.get(2))).isZero();
                assertThat(read(statement, staleReader)).containsExactly(100L);
                assertThat(read(statement, higher)).containsExactly(100L);
            }
            try (LockLease lease = lock.writeLock().acquire()) {
                List<String> writer = readersSql(lease.fencingToken());
                assertThat(statement.executeUpdate(writer.get(1))).isOne();
                assertThat(read(statement, staleReader)).containsExactly(100L);
                assertThat(statement.executeUpdate(writer.get(2))).isOne();
            }
            assertThat(read(statement, staleReader)).isEmpty();
            try (LockLease lease = lock.readLock().acquire()) {
                assertThat(read(statement, readersSql(lease.fencingToken()))).containsExactly(150L);
            }
        }
    }

    /** The statements of "Fence readers": the new column, two for a writer of the amount 150, and two for a reader. */
    private static List<String> readersSql(long token) throws IOException {
        return block("features/fencing.md", "sql", "-- a reader")
                .replace(":token", Long.toString(token))
                .replace(":amount", "150")
                .lines()
                .filter(line -> !line.startsWith("--"))
                .toList();
    }

    private static List<Long> read(Statement statement, List<String> sql) throws SQLException {
        statement.executeUpdate(sql.get(3));
        try (ResultSet row = statement.executeQuery(sql.get(4))) {
            return row.next() ? List.of(row.getLong(1)) : List.of();
        }
    }

    @Test
    void theProductionClientFinishesItsWorkAndReleasesItsLockOnSigterm() throws Exception {
        compile("operate/production.md", "BillingService", "void main()").close();
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder command = new ProcessBuilder(
                        java, "-cp", classes + System.getProperty("path.separator") + CLASS_PATH, "BillingService")
                .redirectErrorStream(true);
        command.environment().put("REDIS_URI", server.uri());
        Process service = command.start();
        try (Holdfast production =
                        Holdfast.builder(server.uri()).namespace("production").connect();
                BufferedReader output = service.inputReader(StandardCharsets.UTF_8)) {
            List<String> lines = new ArrayList<>();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
                // Process.destroy() would close the output too.
                if (line.startsWith("billing with")) service.toHandle().destroy();
            }
            assertThat(lines).last().isEqualTo("billed");
            assertThat(server.command("EXISTS", "production:holdfast:{billing}:fence"))
                    .contains("1");
            assertThat(production.inspector().isHeld(Subject.lock("billing"))).isFalse();
        } finally {
            service.destroyForcibly();
        }
    }

    private URLClassLoader compile(String page, String type) throws IOException {
        return compile(page, type, "public class " + type + " ");
    }

    /** Compiles the first block that has this text. Only the address of Redis is changed. */
    private URLClassLoader compile(String page, String type, String text) throws IOException {
        String code = block(page, "java", text).replace("redis://localhost:6379", server.uri());
        return ManualCompiler.load(classes, type, code);
    }

    private static String block(String page, String language, String text) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs", page)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private static Method method(ClassLoader loader, String type, String name) throws ClassNotFoundException {
        return List.of(loader.loadClass(type).getMethods()).stream()
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Connection invoiceOf100() throws IOException, SQLException {
        Connection database = DriverManager.getConnection("jdbc:h2:mem:");
        try (Statement statement = database.createStatement()) {
            statement.execute(block("features/fencing.md", "sql", "CREATE TABLE"));
            statement.execute("INSERT INTO invoice (id, amount) VALUES (42, 100)");
        }
        return database;
    }

    private static long amount(Connection database) throws SQLException {
        try (Statement statement = database.createStatement();
                ResultSet row = statement.executeQuery("SELECT amount FROM invoice")) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }
}
