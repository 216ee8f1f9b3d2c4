package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrantMessageTest {

    private final List<String> received = new ArrayList<>();

    @Test
    void aGrantIsPassedToTheListener() {
        ClientMessage.deliver("a:1:3000 17 holdfast:{the job}:lock", listener(() -> {}));
        assertThat(received).containsExactly("the job a:1:3000 17");
    }

    @Test
    void theGrantOfAnEarlierReleaseMayHaveAPlusSign() {
        ClientMessage.deliver("a:1:30 +17 holdfast:{the job}:lock", listener(() -> {}));
        assertThat(received).containsExactly("the job a:1:30 17");
    }

    @Test
    void theNextInTheQueueHearsForHowLongTheNameIsReserved() {
        ClientMessage.deliver("next a:1:3000 200 holdfast:{the job}:lock", listener(() -> {}));
        ClientMessage.deliver("next a:1:3000 " + Long.MAX_VALUE + " holdfast:{the job}:lock", listener(() -> {}));
        assertThat(received).containsExactly("next the job a:1:3000 PT0.2S", "next the job a:1:3000 PT1M");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a:1:3000", "a:1:3000 17", "a:1 17 holdfast:{j}:lock", "a:1:3000 x holdfast:{j}:lock"})
    void anInvalidMessageIsDropped(String message) {
        ClientMessage.deliver(message, listener(() -> {}));
        assertThat(received).isEmpty();
    }

    @Test
    void anExceptionOfTheListenerIsNotTreatedAsAnInvalidMessage() {
        GrantListener broken = listener(() -> {
            throw new IllegalArgumentException("a bug");
        });
        assertThatThrownBy(() -> ClientMessage.deliver("a:1:3000 17 holdfast:{job}:lock", broken))
                .hasMessage("a bug");
    }

    private GrantListener listener(Runnable then) {
        return new GrantListener() {
            @Override
            public void granted(String name, OwnerId owner, long grant) {
                received.add(name + " " + owner.text() + " " + grant);
                then.run();
            }

            @Override
            public void isNext(String name, OwnerId owner, Duration claim) {
                received.add("next " + name + " " + owner.text() + " " + claim);
            }

            @Override
            public void resumed() {}
        };
    }
}
