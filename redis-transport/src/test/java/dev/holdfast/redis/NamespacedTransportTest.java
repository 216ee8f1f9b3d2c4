package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamespacedTransportTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a",
                "staging",
                "EU-1",
                "shop_2.test",
                "holdfast",
                "0123456789012345678901234567890123456789012345678901234567890123"
            })
    void validNamespacesAreAccepted(String namespace) {
        assertThat(NamespacedTransport.in(namespace)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "a b",
                "a:b",
                "a*",
                "a?",
                "[ab]",
                "a\\b",
                "{a}",
                "a}",
                "~a",
                ".a",
                "-a",
                "straße",
                "a\n",
                "01234567890123456789012345678901234567890123456789012345678901234"
            })
    void whatHasAMeaningInKeysPatternsOrRightsIsRefused(String namespace) {
        assertThatThrownBy(() -> NamespacedTransport.in(namespace))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("namespace must ");
    }

    @Test
    void nullIsRejected() {
        assertThatThrownBy(() -> NamespacedTransport.in(null)).hasMessage("namespace must not be null");
    }
}
