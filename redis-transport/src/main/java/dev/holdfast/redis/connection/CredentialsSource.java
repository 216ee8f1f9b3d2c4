package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Credentials;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the application for credentials: at each connect, and every minute while there are connections. Some services close a
 * connection when the password expires with which it last logged in. So each connection is told of new credentials, and logs in
 * again. Safe for use by many threads.
 */
public final class CredentialsSource {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    /**
     * In milliseconds; for tests. Tokens live for a quarter of an hour or longer, and those who issue them replace them some
     * minutes before the end.
     */
    private static final String INTERVAL = "holdfast.credentials.interval";

    private final Supplier<? extends @Nullable Credentials> application;
    private final TimeSource time;
    private final long interval =
            Duration.ofMillis(Long.getLong(INTERVAL, 60_000)).toNanos();

    /** Guards the fields below. */
    private final ReentrantLock lock = new Mutex();

    private final List<Login> logins = new ArrayList<>();
    private @Nullable Subscription next;
    private boolean asking;

    /** @param application may block; gives null if there is no password */
    public CredentialsSource(Supplier<? extends @Nullable Credentials> application) {
        this(application, TimeSource.system());
    }

    CredentialsSource(Supplier<? extends @Nullable Credentials> application, TimeSource time) {
        this.application = application;
        this.time = time;
    }

    /** Asks the application, on the calling thread. */
    public @Nullable Credentials ask() {
        return application.get();
    }

    /** Asks the application, on a thread of its own. */
    public CompletableFuture<@Nullable Credentials> askAsync() {
        CompletableFuture<@Nullable Credentials> answer = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        answer.complete(ask());
                    } catch (Throwable e) {
                        answer.completeExceptionally(e);
                    }
                },
                "holdfast-credentials");
        thread.setDaemon(true);
        thread.start();
        return answer;
    }

    /**
     * Tells a connection of new credentials.
     *
     * @param used those with which it has logged in; null if that is not known
     * @param logIn logs in again, without blocking; fails if the server refuses, and is then called again at the next look
     * @return to be closed with the connection
     */
    public Subscription keepLoggedIn(
            @Nullable Credentials used, Function<Credentials, ? extends CompletionStage<?>> logIn) {
        Login login = new Login(used, logIn);
        lock.lock();
        try {
            logins.add(login);
            schedule();
        } finally {
            lock.unlock();
        }
        return () -> remove(login);
    }

    private void remove(Login login) {
        lock.lock();
        try {
            logins.remove(login);
            if (!logins.isEmpty() || next == null) return;
            next.close();
            next = null;
        } finally {
            lock.unlock();
        }
    }

    private void schedule() {
        if (next == null && !asking && !logins.isEmpty()) next = time.schedule(interval, this::look);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the failure
    private void look() {
        lock.lock();
        try {
            next = null;
            asking = true;
        } finally {
            lock.unlock();
        }
        Subscription late = time.schedule(interval, () -> warn("has not answered yet"));
        askAsync().whenComplete((answer, failure) -> {
            late.close();
            if (failure != null) warn("fails (" + Futures.cause(failure) + ")");
            List<Login> open;
            lock.lock();
            try {
                open = List.copyOf(logins);
                asking = false;
                schedule();
            } finally {
                lock.unlock();
            }
            if (answer != null) open.forEach(login -> login.use(answer));
        });
    }

    private static void warn(String what) {
        LOG.log(
                Level.WARNING,
                "The source of the credentials for Redis {0}. Connections stay open until the server closes them; then no"
                        + " lock can be renewed.",
                what);
    }

    /** One connection. */
    private static final class Login {

        private final Function<Credentials, ? extends CompletionStage<?>> logIn;
        private volatile @Nullable Credentials used;

        Login(@Nullable Credentials used, Function<Credentials, ? extends CompletionStage<?>> logIn) {
            this.used = used;
            this.logIn = logIn;
        }

        void use(Credentials latest) {
            if (latest.equals(used)) return;
            used = latest;
            logIn.apply(latest).whenComplete((done, failure) -> {
                if (failure == null) return;
                used = null;
                LOG.log(
                        Level.WARNING,
                        "A connection to Redis could not log in with new credentials ({0}). It stays open until the server"
                                + " closes it.",
                        String.valueOf(Futures.cause(failure).getMessage()));
            });
        }
    }
}
