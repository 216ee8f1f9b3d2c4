package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTimeoutTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
                    # of the client | applies
                    PT0.5S          | PT0.5S
                    PT30S           | PT30S
                    PT1M            | PT3S
                    PT0S            | PT3S
                    PT0.009S        | PT3S
                    PT1H            | PT3S
                    """, delimiter = '|')
    void isTheClientsIfItWasSetAndCanBeUsed(Duration ofClient, Duration applies) {
        assertThat(CommandTimeout.of(ofClient, Duration.ofMinutes(1))).isEqualTo(applies);
    }
}
