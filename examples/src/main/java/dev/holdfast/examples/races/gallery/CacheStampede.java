package dev.holdfast.examples.races.gallery;

import dev.holdfast.examples.common.Sql;
import dev.holdfast.lock.LockLease;
import java.sql.SQLException;
import java.time.Duration;

/**
 * A report that is expensive to load and valid for a tenth of a second, in a cache that all JVMs share. Each load is
 * recorded in a table.
 */
@SuppressWarnings("try") // a lease is held, not used
@Card(
        name = "cache-stampede",
        title = "all threads miss the cache at once and load the same expensive report",
        trouble = "Every thread that misses the entry before the first one has loaded it loads it too.",
        cure =
                "One thread loads under the report's lock, and the threads that waited for the lock check the cache again first.")
final class CacheStampede implements Race {

    private static final Duration VALID = Duration.ofMillis(100);
    private static final Duration EXPENSIVE = Duration.ofMillis(20);

    @Override
    public void prepare(Place here) throws SQLException {
        here.sql().update("CREATE TABLE cache(edition BIGINT PRIMARY KEY, report VARCHAR(40))");
        here.sql().update("CREATE TABLE loading(edition BIGINT, worker INT)");
    }

    @Override
    public void naive(Place here) throws SQLException, InterruptedException {
        long edition = here.span(VALID);
        // naive: every thread finds the cache empty
        if (!isCached(here, edition)) {
            load(here, edition);
        }
    }

    @Override
    public void remedy(Place here) throws SQLException, InterruptedException {
        long edition = here.span(VALID);
        if (!isCached(here, edition)) {
            // remedy: one thread loads, the others check the cache again
            try (LockLease lease = here.lock("report").acquire()) {
                if (!isCached(here, edition)) {
                    load(here, edition);
                }
            }
        }
    }

    private static boolean isCached(Place here, long edition) throws SQLException {
        return here.sql()
                .find("SELECT report FROM cache WHERE edition = ?", edition)
                .isPresent();
    }

    private static void load(Place here, long edition) throws SQLException, InterruptedException {
        here.gap();
        here.sql().update("INSERT INTO loading VALUES(?, ?)", edition, here.worker());
        here.rest(EXPENSIVE);
        here.sql().update("MERGE INTO cache VALUES(?, ?)", edition, "report " + edition);
    }

    @Override
    public Verdict judge(Place here, Tally done) throws SQLException {
        Sql sql = here.sql();
        long editions = sql.number("SELECT COUNT(DISTINCT edition) FROM loading");
        long loads = sql.number("SELECT COUNT(*) FROM loading");
        return Verdict.compare(editions, loads, editions + " versions, loaded " + loads + " times");
    }
}
