package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses as people paste them. */
class PastedAddressTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"redis://:canary@127.0.0.1:7/2\"",
                "'redis://:canary@127.0.0.1:7/2'\r\n",
                "`redis://:canary@127.0.0.1:7/2`",
                "\u201credis://:canary@127.0.0.1:7/2\u201d",
                "\ufeffredis://:canary@127.0.0.1:7/2",
                "\u00a0redis://:canary@127.0.0.1:7/2\u00a0\u200b",
                "\ufeff \" :canary@127.0.0.1:7/2 \"",
                "redis://:canary@127.0.0.1:7/2/"
            })
    void whatSurroundsAnAddressIsIgnored(String pasted) {
        assertThat(ServerUri.parse(pasted).at(new Address("127.0.0.1", 7))).isEqualTo("redis://:canary@127.0.0.1:7/2");
        assertThat(ServerUri.parse(pasted).hosts()).containsExactly(new Address("127.0.0.1", 7));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            ~~                                                            | it is empty
            ""                                                            | it is empty
            ${REDIS_URL}                                                  | the variable ${REDIS_URL}, which was not resolved
            $REDIS_URL                                                    | the variable $REDIS_URL, which was not resolved
            ${REDIS_URL:redis://:canary@127.0.0.1}                        | not resolved
            redis://:canary@${redis.host}:6379                            | the variable ${redis.host}, which was not resolved
            redis://127.0.0.1:$(REDIS_PORT)                               | not resolved
            %REDIS_URL%                                                   | not resolved
            redis://ann:${canary}@127.0.0.1                               | not resolved
            redis://:a/$canary@127.0.0.1                                  | %2F
            redis://127.0.0.1:1,redis://127.0.0.1:2                       | several URIs
            redis://:canary@127.0.0.1:1/0, redis://:canary@127.0.0.1:2/0  | several URIs
            127.0.0.1:6380,password=canary=,ssl=True,abortConnect=False   | connection string
            rediss://127.0.0.1:6380,ssl=True,password=a/b?canary=         | connection string
            "redis://:canary@127.0.0.1                                    | quotation mark
            redis://:canary@127.0.0.1\u00a0:6379                          | invisible character U+00A0
            redis-sentinel://127.0.0.1?sentinelPassword=a&canary=b#main   | %26
            """)
    void aRefusalNamesTheCauseAndNoPassword(String pasted, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServerUri.parse(pasted))
                .withMessageContaining(cause)
                .withMessageNotContaining("canary")
                .withNoCause();
    }

    @Test
    void aPasswordMayLookLikeAllOfThat() {
        String password = "\"a${B}$C\u00a0,ssl=true'";
        assertThat(ServerUri.parse("redis://:" + password + "@127.0.0.1")
                        .login()
                        .password())
                .isEqualTo(password);
    }
}
