package dev.holdfast.spring.app;

import dev.holdfast.lock.fence.JdbcFenceGate;
import dev.holdfast.spring.Locked;
import dev.holdfast.spring.RunOnce;
import io.github.resilience4j.retry.annotation.Retry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** A refresh-scoped service whose methods combine Holdfast's annotations with others. All instances share its database. */
@Service
@Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS) // what @RefreshScope stands for
class Ledger {

    private final JdbcTemplate database;

    Ledger(JdbcTemplate database) {
        this.database = database;
        database.execute(
                "create table if not exists entries (account varchar, number int, primary key (account, number))");
        database.execute(JdbcFenceGate.inDefaultTable().ddl());
    }

    public int entries(String account) {
        return database.queryForObject("select count(*) from entries where account = ?", Integer.class, account);
    }

    /** Fails with a duplicate key unless the previous holder has committed. */
    @Locked("account:#{#account}")
    @Transactional
    public int book(String account, Runnable beforeCommit) {
        int number = entries(account) + 1;
        database.update("insert into entries values (?, ?)", account, number);
        beforeCommit.run();
        return number;
    }

    @Locked(value = "account:#{#account}", fenced = true)
    @Transactional
    public int bookFenced(String account) {
        return book(account, () -> {});
    }

    @Async
    @Locked("account:#{#account}")
    @Transactional
    public CompletableFuture<Integer> bookLater(String account, Runnable beforeCommit) {
        return CompletableFuture.completedFuture(book(account, beforeCommit));
    }

    @Locked("retried")
    @Retryable(backoff = @Backoff(1))
    public String withSpringRetry(Supplier<String> attempt) {
        return attempt.get();
    }

    @Locked("retried")
    @Retry(name = "ledger")
    public String withResilience4j(Supplier<String> attempt) {
        return attempt.get();
    }

    @RunOnce(value = "spring-retry:#{#day}", atLeast = "1h")
    @Retryable(backoff = @Backoff(1))
    public String jobWithSpringRetry(String day, Supplier<String> attempt) {
        return attempt.get();
    }

    @RunOnce(value = "resilience4j:#{#day}", atLeast = "1h")
    @Retry(name = "ledger")
    public String jobWithResilience4j(String day, Supplier<String> attempt) {
        return attempt.get();
    }
}
