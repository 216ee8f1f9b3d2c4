package dev.holdfast.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainTextTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            not known: redis://u:se@cret@localhost/0        | not known: redis://…@localhost/0
            not known: --rediss=:secret@127.0.0.1:6379      | not known: …@127.0.0.1:6379
            not known: "secret@localhost"                   | not known: "…@localhost"
            not known: redis-sentinel://localhost/0?sentinelPassword=secret#main | not known: redis-sentinel://localhost/0?sentinelPassword=…#main
            taken away by anna@desk                         | taken away by anna@desk
            """)
    void anAddressInAMessageLosesItsPasswords(String message, String shown) {
        assertThat(PlainText.message(message)).isEqualTo(shown);
    }
}
