package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.spi.LeaseStore.Leave;
import dev.holdfast.lock.spi.LeaseStore.Renewal;
import dev.holdfast.lock.spi.Mode;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** No script lets a former holder touch the lease of its successor, even if both belong to one client. */
@ParameterizedClass
@MethodSource("exclusiveModes")
class OwnerChecksTest extends ScriptsOnServer {

    private static final Duration HELD = Duration.ofHours(1);
    private static final Duration LONGER = HELD.multipliedBy(2);

    private final Mode mode;
    private final OwnerId former;
    private final OwnerId holder;
    private final OwnerId next;

    OwnerChecksTest(Mode mode) {
        this.mode = mode;
        former = new OwnerId("a", 1, CLAIM, mode);
        holder = new OwnerId("a", 2, CLAIM, mode);
        next = new OwnerId("a", 3, CLAIM, mode);
    }

    static Stream<Mode> exclusiveModes() {
        return Stream.of(Mode.LOCK, Mode.WRITE, Mode.permits(1, 1));
    }

    @BeforeEach
    void passTheLeaseOn() {
        long first = granted(store.acquire(NAME, former, HELD, false));
        assertThat(leave(former)).isTrue();
        assertThat(granted(store.acquire(NAME, holder, HELD, false))).isGreaterThan(first);
    }

    @AfterEach
    void theLeaseIsUntouched() {
        assertThat(join(store.inspector().inspect(mode.kind(), NAME)).holders())
                .singleElement()
                .satisfies(held -> {
                    assertThat(held.owner()).isEqualTo(holder);
                    assertThat(held.remaining()).isBetween(HELD.dividedBy(2), HELD);
                });
    }

    @Test
    void itCannotAcquire() {
        assertThat(join(store.acquire(NAME, former, LONGER, false))).isInstanceOf(Reply.Busy.class);
        assertThat(join(store.acquire(NAME, former, LONGER, true))).isInstanceOf(Reply.Busy.class);
        if (mode.equals(Mode.LOCK))
            assertThat(join(store.acquireAll(List.of(NAME, "free"), List.of(former, next), LONGER)))
                    .isEmpty();
    }

    @Test
    void itCannotRenew() {
        assertThat(renew(former, LONGER)).isFalse();
        assertThat(store.renewAll(List.of(new Renewal(NAME, former, LONGER), new Renewal("free", former, LONGER))))
                .noneMatch(ScriptsOnServer::join);
    }

    @Test
    void itCannotRelease() {
        assertThat(leave(former)).isFalse();
        assertThat(store.leaveAll(List.of(new Leave(NAME, former), new Leave("free", former))))
                .noneMatch(ScriptsOnServer::join);
        assertThat(join(store.leaveAfter(NAME, former, Duration.ofMinutes(1)))).isFalse();
    }

    @Test
    void itCannotPassTheLeaseOn() {
        assertThat(join(pass(former, next))).isInstanceOf(Reply.NotHolder.class);
        if (mode.equals(Mode.WRITE))
            assertThat(join(store.convert(NAME, former, new OwnerId("a", 3, CLAIM, Mode.READ), HELD)))
                    .isInstanceOf(Reply.NotHolder.class);
    }

    @Test
    void itsRevocationHitsNobody() {
        assertThat(join(store.inspector().revoke(NAME, former, "an operator"))).isEmpty();
    }
}
