import dev.holdfast.spring.ReactiveLockTemplate;
import java.time.Duration;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.stereotype.Service;
import reactor.core.publisher.Mono;

/** Fenced R2DBC writes. docs/spring/reactive.md has the table and the rules. */
@Service
class Wallets {
    private final ReactiveLockTemplate locks;
    private final DatabaseClient database;

    Wallets(ReactiveLockTemplate locks, DatabaseClient database) {
        this.locks = locks;
        this.database = database;
    }

    public Mono<Void> deposit(long id, long amount) {
        return locks.mono("wallet:" + id, Duration.ofSeconds(5), lease -> {
            long token = lease.fencingToken();
            return fence(id, token).then(read(id)).flatMap(balance -> write(id, balance + amount, token));
        });
    }

    private Mono<Void> fence(long id, long token) {
        return updateOneRow(database.sql("UPDATE wallet SET fence = :token WHERE id = :id AND fence <= :token")
                .bind("id", id).bind("token", token));
    }

    private Mono<Long> read(long id) {
        return database.sql("SELECT balance FROM wallet WHERE id = :id").bind("id", id).mapValue(Long.class).one();
    }

    private Mono<Void> write(long id, long balance, long token) {
        return updateOneRow(database.sql("UPDATE wallet SET balance = :balance WHERE id = :id AND fence = :token")
                .bind("balance", balance).bind("id", id).bind("token", token));
    }

    private static Mono<Void> updateOneRow(DatabaseClient.GenericExecuteSpec update) {
        return update.fetch().rowsUpdated().flatMap(rows -> rows == 1
                ? Mono.empty()
                : Mono.error(new OptimisticLockingFailureException("a newer holder exists, or the wallet is missing")));
    }
}
