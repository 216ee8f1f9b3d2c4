package dev.holdfast.examples.races.gallery;

import dev.holdfast.counter.id.IdSequence;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Invoices in a table, each with a number that must be unique. The table has no constraint that enforces this. */
@Card(
        name = "unique-ids",
        title = "several JVMs number their invoices",
        trouble = "Two JVMs read the same largest number, and both use the next one.",
        cure = "Each JVM reserves a block of numbers for itself, and hands them out without further round trips.")
final class UniqueIds implements Race {

    private @Nullable IdSequence numbers;

    @Override
    public void prepare(Place here) throws SQLException {
        here.sql().update("CREATE TABLE invoice(number BIGINT)");
        here.sql().update("CREATE INDEX by_number ON invoice(number)");
    }

    @Override
    public void open(Place here) {
        numbers = IdSequence.on(here.counters(), here.name("invoices"));
    }

    @Override
    public void naive(Place here) throws SQLException, InterruptedException {
        // naive: another JVM may read the same maximum
        long number = here.sql().number("SELECT MAX(number) + 1 FROM invoice");
        here.gap();
        write(here, number);
    }

    @Override
    public void remedy(Place here) throws SQLException {
        // remedy: reserved for this JVM
        long number = numbers.next();
        write(here, number);
    }

    private static void write(Place here, long number) throws SQLException {
        here.sql().update("INSERT INTO invoice VALUES(?)", number);
    }

    @Override
    public Verdict judge(Place here, Tally done) throws SQLException {
        long numbers = here.sql().number("SELECT COUNT(DISTINCT number) FROM invoice");
        return Verdict.compare(done.attempts(), numbers, numbers + " distinct numbers");
    }
}
