package dev.holdfast.examples.races.gallery;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.fence.JdbcFenceGate;
import dev.holdfast.lock.fence.StaleTokenException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * A document in a database, edited under a lock. One worker is stopped by SIGSTOP again and again while it holds the
 * lock, for longer than its lease lasts. A long garbage collection or a suspended machine has the same effect. The
 * others take over.
 */
@SuppressWarnings("try") // the naive code has no use for its lease
@Card(
        name = "paused-holder",
        title = "a lock holder that is paused past its lease and then writes",
        trouble =
                "A paused process does not know that its lease has expired, and overwrites the text of the next holder.",
        cure = "The database has seen the larger fencing token of the next holder, and rejects the stale write.")
final class PausedHolder implements Race {

    private static final LeaseOptions SHORT = LeaseOptions.defaults().withDuration(Duration.ofMillis(150));
    private static final Duration PAUSE = Duration.ofMillis(300);

    private final JdbcFenceGate gate = JdbcFenceGate.inDefaultTable();

    @Override
    public void prepare(Place here) throws SQLException {
        here.sql().update(gate.ddl());
        here.sql().update("CREATE TABLE document(edits BIGINT)");
        here.sql().update("INSERT INTO document VALUES(0)");
    }

    @Override
    public void naive(Place here) throws SQLException, IOException, InterruptedException {
        try (LockLease lease = lock(here).acquire()) {
            long edits = read(here);
            pause(here);
            // naive: the lease may have expired meanwhile
            write(here, edits + 1);
        }
    }

    @Override
    public void remedy(Place here) throws SQLException, IOException, InterruptedException {
        while (!edit(here)) {
            here.tally("refused");
        }
    }

    boolean edit(Place here) throws SQLException, IOException, InterruptedException {
        Connection connection = here.sql().connection();
        connection.setAutoCommit(false);
        try (LockLease lease = lock(here).acquire()) {
            // Admitted before the document is read: no earlier holder can write from now on, so the text stays valid.
            gate.admit(connection, "document", lease.fencingToken());
            connection.commit();
            long edits = read(here);
            connection.commit();
            pause(here);
            // remedy: in the transaction of the write, so no newer holder can come in between
            gate.admit(connection, "document", lease.fencingToken());
            write(here, edits + 1);
            connection.commit();
            return true;
        } catch (StaleTokenException late) {
            return false;
        } finally {
            // After a failure a transaction may still be open, and the next line would commit it.
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    private static DistributedLock lock(Place here) {
        return here.lock("document").withOptions(SHORT);
    }

    /** The first thread of the first worker has its JVM stopped, between reading and writing. */
    private static void pause(Place here) throws IOException, InterruptedException {
        if (here.worker() == 1 && here.thread() == 1) {
            here.standStill(PAUSE);
        }
    }

    private static long read(Place here) throws SQLException {
        return here.sql().number("SELECT edits FROM document");
    }

    private static void write(Place here, long edits) throws SQLException {
        here.sql().update("UPDATE document SET edits = ?", edits);
    }

    @Override
    public Verdict judge(Place here, Tally done) throws SQLException {
        long edits = here.sql().number("SELECT edits FROM document");
        long refused = done.count("refused");
        String finding =
                edits + " edits in the document" + (refused == 0 ? "" : ", " + refused + " stale writes rejected");
        return Verdict.compare(done.attempts(), edits, finding);
    }
}
