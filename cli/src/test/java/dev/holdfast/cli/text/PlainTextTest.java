package dev.holdfast.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainTextTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            not known: 'redis://u:s'e@cret@localhost/0'                 | not known: 'redis://…@localhost/0'
            at redis-sentinel://localhost/0?sentinelPassword=se@cret#main | at redis-sentinel://localhost/0?sentinelPassword=…#main
            nobody holds invoice@eu:42                                  | nobody holds invoice@eu:42
            """)
    void anAddressInAMessageLosesItsPasswords(String message, String shown) {
        assertThat(PlainText.message(message)).isEqualTo(shown);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Unknown option: '--rediss=:se@cret@127.0.0.1:6379' | Unknown option: '--rediss=…@127.0.0.1:6379'
            Unmatched argument: 'h:1,password=secret,ssl=True' | Unmatched argument: 'h:1,password=…
            Unmatched argument: 'secret@localhost'             | Unmatched argument: '…@localhost'
            Unmatched argument: 'redis://:secret@localhost'    | Unmatched argument: 'redis://…@localhost'
            """)
    void anArgumentThatWasNotUnderstoodMayBeAnAddress(String message, String shown) {
        assertThat(PlainText.message(PlainText.withoutBareLogins(message))).isEqualTo(shown);
    }
}
