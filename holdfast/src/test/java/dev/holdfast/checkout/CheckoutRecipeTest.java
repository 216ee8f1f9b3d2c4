package dev.holdfast.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.OutcomeUnknownException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A checkout has one holder, also when requests are repeated, late or concurrent. */
class CheckoutRecipeTest extends TwoInstances {

    private static final String ALICE = "alice/1";
    private static final String BOB = "bob/2";

    private final Checkout here = new Checkout(proxied, "doc", LONG_TTL);
    private final Checkout there = new Checkout(direct, "doc", LONG_TTL);

    @Test
    void itOutlivesItsClientAndAnotherInstanceExtendsAndReleasesIt() {
        assertThat(here.take(ALICE)).isTrue();
        proxied.close();
        assertThat(there.take(BOB)).isFalse();
        assertThat(there.holder()).contains(ALICE);
        assertThat(new Checkout(direct, "doc", Duration.ofDays(2)).extend(ALICE))
                .isTrue();
        assertThat(Long.parseLong(server.command("PTTL", "holdfast:{checkout:doc}:versioned")))
                .isGreaterThan(LONG_TTL.toMillis());
        there.release(ALICE);
        assertThat(there.take(BOB)).isTrue();
    }

    @Test
    void itExcludesNeitherAnEqualHolderIdNorALock() {
        assertThat(here.take(ALICE)).isTrue();
        assertThat(there.take(ALICE)).isTrue();
        assertThat(direct.lock("doc").tryAcquire()).isPresent();
    }

    @Test
    void lateRequestsDoNotAffectTheNextHolder() {
        assertThat(new Checkout(proxied, "doc", SHORT_TTL).take(ALICE)).isTrue();
        await().until(() -> there.holder().isEmpty());
        assertThat(here.extend(ALICE)).isFalse();
        assertThat(there.take(BOB)).isTrue();
        assertThat(here.extend(ALICE)).isFalse();
        here.release(ALICE);
        assertThat(there.holder()).contains(BOB);
    }

    @Test
    void onlyOneOfTwoConcurrentTakersWins() {
        before("version_set", () -> there.take(BOB));
        assertThat(here.take(ALICE)).isFalse();
        assertThat(there.holder()).contains(BOB);
    }

    @Test
    void aConcurrentHeartbeatDefeatsNeitherAHeartbeatNorARelease() {
        here.take(ALICE);
        before("version_set", () -> there.extend(ALICE));
        assertThat(here.extend(ALICE)).isTrue();
        before("version_remove", () -> there.extend(ALICE));
        here.release(ALICE);
        assertThat(there.holder()).isEmpty();
    }

    @Test
    void aHolderThatEntersDuringAReleaseKeepsTheCheckout() {
        here.take(ALICE);
        before("version_remove", () -> {
            there.release(ALICE);
            there.take(BOB);
        });
        here.release(ALICE);
        assertThat(there.holder()).contains(BOB);
    }

    @Test
    void aLostReplyChangesNoResult() {
        loseReplyOf("version_set");
        assertThat(here.take(ALICE)).isTrue();
        loseReplyOf("version_set");
        assertThat(here.extend(ALICE)).isTrue();
        loseReplyOf("version_remove");
        here.release(ALICE);
        assertThat(proxy.swallowed()).isEqualTo(3);
        assertThat(there.holder()).isEmpty();
    }

    @Test
    void afterAnUnknownOutcomeOnlyTheSameHolderIdEnters() {
        try (Holdfast client = impatient()) {
            loseReplyAndConnectionAt("version_set");
            assertThatThrownBy(() -> new Checkout(client, "doc", LONG_TTL).take(ALICE))
                    .isInstanceOf(OutcomeUnknownException.class);
        }
        assertThat(there.take("alice/2")).isFalse();
        assertThat(there.take(ALICE)).isTrue();
    }

    @Test
    void anEmptyRestartLosesIt() {
        here.take(ALICE);
        server.kill();
        server.restart();
        assertThat(there.take(BOB)).isTrue();
        assertThat(here.extend(ALICE)).isFalse();
    }
}
