package dev.holdfast.lock.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A quorum reports "not executed" although a minority of its members has voted. */
class PartialVotesTest {

    /** One of the three is the coordinator, whose vote is also a queue position. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theVoteOfAMinorityIsUndone(int voter) {
        TestQuorum quorum = new TestQuorum(3);
        TestQuorum.Client client = quorum.client();
        for (int i = 0; i < 3; i++) if (i != voter) client.connections.get(i).fault(Verb.ACQUIRE, Fault.FORBIDDEN);
        assertThatThrownBy(() -> quorum.await(
                        client.locks.lock("job", TestQuorum.options()).acquireAsync()))
                .isInstanceOf(BackendUnavailableException.class);
        quorum.time.advance(Duration.ofMillis(10));
        assertThat(client.connections.get(voter).answered(Verb.ACQUIRE)).isPositive();
        assertThat(quorum.membersInUse()).isZero();
    }
}
