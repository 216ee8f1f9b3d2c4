package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerUriTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            redis://127.0.0.1                          | redis://127.0.0.1
            rediss://user:se@cret@127.0.0.1:1/0?db=2   | rediss://127.0.0.1:1/0?db=2
            secret@127.0.0.1:1                         | redis://127.0.0.1:1
            redis-socket://:secret@/run/redis.sock     | redis-socket:///run/redis.sock
            redis-sentinel://[::1]/0?db=1&SentinelPassword=se;db=7#main | redis-sentinel://[::1]/0?db=1&SentinelPassword=***#main
            """)
    void anAddressIsShownWithoutItsLogins(String uri, String shown) {
        assertThat(ServerUri.parse(uri).withoutLogins()).isEqualTo(shown);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            localhost                                  | redis://[::1]:7
            valkey://a%3Ab:p@s+s%20@127.0.0.1/2?timeout=1s | redis://a%3Ab:p%40s%2Bs%20@[::1]:7/2?timeout=1s
            """)
    void anotherHostKeepsTheLoginAndTheParameters(String uri, String other) {
        ServerUri given = ServerUri.parse(uri);
        assertThat(given.at(new Address("::1", 7))).isEqualTo(other);
        assertThat(ServerUri.parse(other).login()).isEqualTo(given.login());
    }
}
