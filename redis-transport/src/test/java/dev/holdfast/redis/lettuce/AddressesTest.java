package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslVerifyMode;
import io.lettuce.core.StaticCredentialsProvider;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** URIs in the forms of other clients, and their meaning. */
class AddressesTest {

    /**
     * The meaning is written as {@code [tls|starttls] [user/password@]host:port/database}, several separated by
     * commas; a dash stands for no user.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                // hosts
                "redis://localhost | localhost:6379/0",
                "localhost | localhost:6379/0",
                "redis_1:6380 | redis_1:6380/0",
                "ann:secret@redis_1:6380/2 | ann/secret@redis_1:6380/2",
                "redis://localhost: | localhost:6379/0",
                "redis://localhost:6380/ | localhost:6380/0",
                "redis://redis_1:6380 | redis_1:6380/0",
                "redis://ann:secret@my_app_redis_1 | ann/secret@my_app_redis_1:6379/0",
                "redis://127.0.0.1:6380 | 127.0.0.1:6380/0",
                "redis://[::1]:6380 | ::1:6380/0",
                "redis://[::1] | ::1:6379/0",
                "redis://[fe80::1%eth0]:6380 | fe80::1%eth0:6380/0",
                "`  redis://localhost:6380\n` | localhost:6380/0",
                "`\tredis://localhost:6380/1 \r\n` | localhost:6380/1",
                // schemes
                "REDIS://localhost | localhost:6379/0",
                "valkey://localhost | localhost:6379/0",
                "rediss://localhost:6380 | tls localhost:6380/0",
                "Rediss://localhost:6380 | tls localhost:6380/0",
                "redis+ssl://localhost:6380 | tls localhost:6380/0",
                "redis+tls://localhost:6380 | starttls localhost:6380/0",
                "valkeys://localhost:6380 | tls localhost:6380/0",
                // users and passwords
                "redis://secret@localhost | -/secret@localhost:6379/0",
                "redis://:secret@localhost | -/secret@localhost:6379/0",
                "redis://ann:secret@localhost | ann/secret@localhost:6379/0",
                "redis://:@localhost | localhost:6379/0",
                "redis://@localhost | localhost:6379/0",
                "redis://default:@localhost | localhost:6379/0",
                "redis://ann:a,b@localhost:6380 | ann/a,b@localhost:6380/0",
                "redis://:a,b,c@localhost/2 | -/a,b,c@localhost:6379/2",
                "redis://ann:a@b@localhost:6380 | ann/a@b@localhost:6380/0",
                "redis://ann:a:b:c@localhost | ann/a:b:c@localhost:6379/0",
                "redis://ann:a+b=&;c@localhost | ann/a+b=&;c@localhost:6379/0",
                "redis://ann:^a{b}<c>\\[d]$!*~\"@localhost | ann/^a{b}<c>\\[d]$!*~\"@localhost:6379/0",
                "redis://ann:a b@localhost | ann/a b@localhost:6379/0",
                "redis://ann:übergrößé@localhost | ann/übergrößé@localhost:6379/0",
                "redis://ann:%40%3A%2F%23%3f%25%2C%2B@localhost | ann/@:/#?%,+@localhost:6379/0",
                "redis://an%3An:%C3%BC@localhost | an:n/ü@localhost:6379/0",
                // databases
                "redis://localhost/3 | localhost:6379/3",
                "redis://localhost?database=3 | localhost:6379/3",
                "redis://localhost/1?db=3 | localhost:6379/3",
                "redis://localhost/1?DataBase=3&timeout=1s | localhost:6379/3",
                // clusters
                "redis://a:7000,b,c_1:7002 | a:7000/0, b:6379/0, c_1:7002/0",
                "rediss://ann:x,y@a:7000,[::1]:7001 | tls ann/x,y@a:7000/0, tls ann/x,y@::1:7001/0"
            })
    void eachFormIsParsedAsIntended(String given, String meant) {
        assertThat(read(given).stream().map(AddressesTest::text).collect(Collectors.joining(", ")))
                .isEqualTo(meant);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "redis-sentinel://a,b_2:26380/3#main | a:26379/0, b_2:26380/0 | -/-/3",
                "redis-sentinel://ann:x,y@a/0#main | a:26379/0 | ann/x,y/0",
                "redis-sentinel://a?sentinelMasterId=main&database=2 | a:26379/0 | -/-/2",
                "redis-sentinel://ann:x@a?sentinelPassword=y%20z#main | -/y z@a:26379/0 | ann/x/0",
                "redis-sentinel://a?sentinelUser=bo&sentinelPassword=y#main | bo/y@a:26379/0 | -/-/0",
                "rediss-sentinel://:secret@[::1]:1#main | tls ::1:1/0 | -/secret/0"
            })
    void sentinelsAreNotLoggedInToAsTheirServersAre(String given, String sentinels, String server) {
        RedisURI uri = read(given).get(0);
        assertThat(uri.getSentinelMasterId()).isEqualTo("main");
        assertThat(uri.getSentinels().stream().map(AddressesTest::text).collect(Collectors.joining(", ")))
                .isEqualTo(sentinels);
        RedisCredentials login = credentials(uri);
        String password = login.hasPassword() ? new String(login.getPassword()) : "-";
        assertThat((login.hasUsername() ? login.getUsername() : "-") + "/" + password + "/" + uri.getDatabase())
                .isEqualTo(server);
    }

    @ParameterizedTest
    @CsvSource({
        "redis-socket:///run/redis.sock, /run/redis.sock",
        "redis+socket:///run/redis.sock?database=2, /run/redis.sock",
        "redis+uds:///run/redis.sock, /run/redis.sock",
        "redis-socket://ann:secret@/run/a%20b.sock, /run/a b.sock"
    })
    void aSocketUriHasAPath(String given, String path) {
        assertThat(read(given).get(0).getSocket()).isEqualTo(path);
        assertThat(RedisUris.describe(read(given).get(0))).isEqualTo(path);
    }

    @Test
    void parametersHaveTheSameMeaningAsInLettuce() {
        RedisURI uri =
                read("rediss://localhost?timeout=10s&clientName=billing&libraryName=shop&libraryVersion=1.2&verifyPeer=ca")
                        .get(0);
        assertThat(uri.getTimeout()).isEqualTo(Duration.ofSeconds(10));
        assertThat(uri.getClientName()).isEqualTo("billing");
        assertThat(uri.getLibraryName()).isEqualTo("shop");
        assertThat(uri.getLibraryVersion()).isEqualTo("1.2");
        assertThat(uri.getVerifyMode()).isEqualTo(SslVerifyMode.CA);
        assertThat(read("redis://localhost?timeout=300").get(0).getTimeout()).isEqualTo(Duration.ofMillis(300));
        assertThat(read("redis://localhost?timeout=&clientName=").get(0).getTimeout())
                .isEqualTo(Duration.ofSeconds(3));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "http://localhost | must begin with redis://",
                "\"redis://localhost | quotation mark",
                "`` | it is empty",
                "redis:// | host is missing",
                "redis://:canary@ | host is missing",
                "redis://a,,b | host is missing",
                "redis://::1:6379 | [::1]:6379",
                "redis://a:7000,redis://b:7000 | several URIs",
                "redis://localhost:0 | from 1 to 65535",
                "redis://localhost:99999 | from 1 to 65535",
                "redis://localhost/main | database must be a number",
                "redis://localhost?database=main | database must be a number",
                "redis://localhost?timeout=2h | timeout must be from 10ms to 1m",
                "redis://localhost?sentinelPassword=canary | needs redis-sentinel://",
                "redis://localhost?timeout=soon | timeout must be a number and a unit",
                "redis://localhost?verifyPeer=maybe | verifyPeer must be full, ca or none",
                "redis://localhost?clientName=a%20b | clientName must be",
                "redis://localhost?ssl=true | parameter ssl, which is not known; known are timeout",
                "redis://localhost?protocol=3 | parameter protocol, which is not known",
                "redis://localhost?ssl | written name=value",
                "redis://localhost#main | needs redis-sentinel://",
                "redis://localhost?sentinelMasterId=main | needs redis-sentinel://",
                "redis-sentinel://localhost | name of the primary is missing",
                "redis-socket:// | path of the socket is missing",
                "redis-socket://run/redis.sock | third slash",
                "`redis://:canary\n@localhost` | line breaks",
                // passwords that end too early
                "redis://ann:can/ary@localhost | / is written %2F",
                "redis://ann:12/canary@localhost | / is written %2F",
                "redis://ann:12?canary@localhost | ? is written %3F",
                "redis://ann:12?canary=1@localhost | ? is written %3F",
                "redis://ann:12#canary@localhost | # is written %23",
                "redis://ann:a@b/canary@localhost | / is written %2F",
                "redis-sentinel://ann:12#canary@localhost/0#main | # is written %23",
                "redis://ann:100%canary@localhost | % is written %25",
                "redis://ann:canary%@localhost | % is written %25"
            })
    void whatCannotBeHeededIsRefusedWithTheReason(String given, String reason) {
        Throwable refusal = catchThrowable(() -> read(given));
        assertThat(refusal)
                .isInstanceOf(IllegalArgumentException.class)
                .hasNoCause()
                .hasMessageStartingWith("uri must")
                .hasMessageContaining(reason);
        assertThat(refusal.getMessage()).doesNotContain("canary", "ary@");
    }

    private static List<RedisURI> read(String given) {
        return RedisUris.read(given);
    }

    private static RedisCredentials credentials(RedisURI uri) {
        return assertInstanceOf(StaticCredentialsProvider.class, UriCredentials.provider(uri))
                .resolveCredentialsNow();
    }

    private static String text(RedisURI uri) {
        RedisCredentials login = credentials(uri);
        String who = !login.hasPassword()
                ? ""
                : (login.hasUsername() ? login.getUsername() : "-") + "/" + new String(login.getPassword()) + "@";
        String tls = uri.isStartTls() ? "starttls " : uri.isSsl() ? "tls " : "";
        return tls + who + uri.getHost() + ":" + uri.getPort() + "/" + uri.getDatabase();
    }
}
