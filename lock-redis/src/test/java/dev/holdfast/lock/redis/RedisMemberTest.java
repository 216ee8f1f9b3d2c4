package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The scripts of a quorum member: when it votes, and how grant numbers are raised. */
@Tag("long")
class RedisMemberTest extends ScriptsOnServer {

    private static final Duration LONGEST = Duration.ofMillis(300);
    private static final String MEMBER = "holdfast:member";
    private static final String PLACES = "holdfast:{}:asked";

    private LeaseStore member() {
        return store.asMember(LONGEST);
    }

    private static LeaseStore voting(LeaseStore member) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> !join(member.renew("nobody's", owner("x", 1), LEASE)));
        return member;
    }

    private long granted(LeaseStore member) {
        return granted(member.acquire(NAME, a, LEASE, false));
    }

    private void keepsOut(LeaseStore member) {
        assertThatThrownBy(() -> join(member.acquire(NAME, a, LEASE, false)))
                .hasStackTraceContaining("may have forgotten leases, and does not vote for another");
        assertThatThrownBy(() -> join(member.renew(NAME, a, LEASE))).hasStackTraceContaining("does not vote");
        assertThatThrownBy(() -> join(member.raise(NAME, a, 1))).hasStackTraceContaining("does not vote");
        assertThat(join(member.leave(NAME, a))).isFalse();
    }

    @Test
    void aNewMemberVotesAfterTheLongestLease() {
        LeaseStore member = store.asMember(Duration.ofMinutes(10));
        keepsOut(member);
        assertThat(server.command("GET", MEMBER)).matches("\\w{40} 600000 \\d{16}");
        assertThat(server.command("PTTL", MEMBER)).isEqualTo("-1");
        server.command("FLUSHALL");
        assertThat(granted(voting(member()))).isPositive();
    }

    @Test
    @DisplayName("a member whose data was deleted stops voting for a while again")
    void aMemberWhoseDataWasDeletedDoesNotVote() {
        // Long enough for the three refusals on a loaded machine.
        LeaseStore member = voting(store.asMember(Duration.ofMillis(900)));
        granted(member);
        server.command("FLUSHALL");
        keepsOut(member);
        assertThat(granted(voting(member))).isPositive();
    }

    @Test
    @DisplayName("a restarted member does not vote for a while, even if it kept its data")
    void aRestartedMemberDoesNotVote() {
        LeaseStore member = voting(member());
        granted(member);
        String known = server.command("GET", MEMBER);
        String before = known.replaceFirst("^\\w{40}", "0123456789012345678901234567890123456789");
        server.command("SET", MEMBER, before);
        assertThatThrownBy(() -> join(member.renew(NAME, a, LEASE))).hasStackTraceContaining("does not vote");
        assertThat(server.command("GET", MEMBER)).startsWith(known.substring(0, 40));
        assertThat(join(voting(member).renew(NAME, a, LEASE))).isTrue();
    }

    @Test
    @DisplayName("a member that was set up while its clock was hours ahead votes after the longest lease")
    void aClockThatWasSetBackEndsNoVote() {
        LeaseStore member = voting(member());
        String known = server.command("GET", MEMBER);
        String later = known.replaceFirst(
                "\\d+$", Long.toString(micros() + Duration.ofHours(2).toNanos() / 1000));
        server.command("SET", MEMBER, later);
        assertThatThrownBy(() -> join(member.renew(NAME, a, LEASE))).hasStackTraceContaining("does not vote");
        assertThat(server.command("GET", MEMBER)).isLessThan(later).startsWith(known.substring(0, 44));
        assertThat(granted(voting(member))).isPositive();
    }

    @Test
    void aServerTakesAPlaceThatNobodyHasNamedForTheLongestLease() {
        LeaseStore member = store.asMember(Duration.ofMinutes(10));
        String id = join(member.introduce(List.of("", "", ""))).id();
        assertThat(id).isEqualTo(server.command("GET", MEMBER).substring(0, 40));
        hourLater(MEMBER);
        List<String> old = List.of("b1", id, "c1");
        List<String> updated = List.of("x1", id, "c1");
        assertThat(join(member.introduce(old)).members()).isEqualTo(old);
        assertThat(join(member.introduce(updated)).members()).isEqualTo(old);
        hourLater(PLACES);
        assertThat(join(member.introduce(updated)).members()).isEqualTo(updated);
        assertThat(join(member.introduce(List.of("b1", id, "c1", "d1", "e1"))).members())
                .isEqualTo(updated);
    }

    @Test
    void aPlaceBelongsToNobodyWhileANewMemberHearsOfDifferentServers() {
        LeaseStore member = store.asMember(Duration.ofMinutes(10));
        join(member.introduce(List.of("b1", "c1", "d1")));
        assertThat(join(member.introduce(List.of("x1", "c1", "d1"))).members()).containsExactly("", "", "");
        assertThat(server.command("GET", PLACES)).startsWith("x1:");
        hourLater(MEMBER);
        hourLater(PLACES);
        assertThat(join(member.introduce(List.of("x1", "c1", "d1"))).members()).containsExactly("x1", "c1", "d1");
    }

    /** Sets all times in a key back, as if an hour had passed since; an id of a server can have as many digits in a row. */
    private void hourLater(String key) {
        server.command(
                "SET",
                key,
                Pattern.compile("\\b\\d{16}\\b")
                        .matcher(server.command("GET", key))
                        .replaceAll(time -> Long.toString(Long.parseLong(time.group()) - 3_600_000_000L)));
    }

    @Test
    void allClientsMustUseTheSameLongestLease() {
        LeaseStore member = voting(member());
        assertThatThrownBy(() -> store.asMember(LONGEST.plusSeconds(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("longestLease must be the same")
                .hasMessageContaining("PT0.3S");
        server.command("SET", MEMBER, server.command("GET", MEMBER).replace(" 300 ", " 400 "));
        assertThatThrownBy(() -> join(member.acquire(NAME, a, LEASE, false)))
                .hasCauseInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("PT0.4S");
    }

    @Test
    void aVoteBehavesLikeAnyGrant() {
        LeaseStore member = voting(member());
        long grant = granted(member);
        assertThat(granted(member)).isEqualTo(grant);
        assertThat(join(member.acquire(NAME, b, LEASE, true))).isInstanceOf(Reply.Busy.class);
        assertThat(server.command("GET", LOCK)).isEqualTo(a.text());
        assertThat(ttl(LOCK)).isBetween(15_000L, 20_000L);
        assertThat(join(member.leave(NAME, a))).isTrue();
    }

    @Test
    void grantNumbersBeginAtTheNextHundredthOfTheLongestLease() {
        LeaseStore member = voting(member());
        long hundredth = LONGEST.toNanos() / 100 / 1000;
        long before = micros();
        long grant = granted(member);
        assertThat(grant).isGreaterThan(before).isLessThanOrEqualTo(micros() + hundredth);
        assertThat(grant % hundredth).isZero();
        server.command("SET", FENCE, Long.toString(grant + 3_600_000_000L));
        join(member.leave(NAME, a));
        assertThat(granted(member)).isEqualTo(grant + 3_600_000_001L);
    }

    @Test
    @DisplayName("the greater grant number of another member is stored")
    void theGrantNumberOfAHolderCanBeRaised() {
        LeaseStore member = voting(member());
        long grant = granted(member);
        long ahead = grant + 3_600_000_000L;
        assertThat(join(member.raise(NAME, b, ahead))).isFalse();
        assertThat(server.command("GET", FENCE)).isEqualTo(Long.toString(grant));
        assertThat(join(member.raise(NAME, a, ahead))).isTrue();
        assertThat(join(member.raise(NAME, a, grant))).isTrue();
        assertThat(server.command("GET", FENCE)).isEqualTo(Long.toString(ahead));
        assertThat(ttl(FENCE)).isBetween(172_000_000L, 172_800_000L);
        join(member.leave(NAME, a));
        assertThat(granted(member.acquire(NAME, b, LEASE, false))).isEqualTo(ahead + 1);
        server.command("DEL", FENCE);
        assertThat(join(member.raise(NAME, b, ahead + 5))).isTrue();
        assertThat(server.command("GET", FENCE)).isEqualTo(Long.toString(ahead + 5));
    }
}
