package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class GrantOffersTest {

    private final GrantOffers offers = new GrantOffers();

    @Test
    void duplicateAndLateNotificationsAreIgnored() {
        assertThat(offers.add(7)).isTrue();
        offers.discard();
        assertThat(offers.add(7)).isFalse();
        assertThat(offers.add(6)).isFalse();
        assertThat(offers.isPending()).isFalse();
    }

    @Test
    void onlyAReplyThatIsNewerThanTheOfferWithdrawsIt() {
        offers.add(7);
        assertThat(offers.missedBy(new Reply.Busy(6, Duration.ZERO))).isFalse();
        assertThat(offers.isPending()).isTrue();
        assertThat(offers.missedBy(new Reply.Busy(8, Duration.ZERO))).isTrue();
        assertThat(offers.isPending()).isFalse();
    }

    @Test
    void aMissCountsAlthoughTheNextOfferHasOvertakenTheReply() {
        offers.add(7);
        offers.requestSent();
        offers.add(9);
        assertThat(offers.missedBy(new Reply.Busy(8, Duration.ZERO))).isTrue();
        assertThat(offers.misses()).isOne();
        assertThat(offers.isPending()).isTrue();
    }
}
