package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.Credentials;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CredentialsSourceTest {

    private final Logs logs = Logs.of("dev.holdfast.redis");

    @AfterEach
    void stop() {
        logs.close();
    }

    @Test
    @DisplayName("a source that blocks is reported while connections depend on it")
    void aSourceThatBlocksIsReported() {
        VirtualTime time = new VirtualTime();
        CompletableFuture<Credentials> answer = new CompletableFuture<>();
        CredentialsSource source = new CredentialsSource(answer::join, time);
        Credentials first = new Credentials("app", "first");
        CompletableFuture<Credentials> used = new CompletableFuture<>();
        source.keepLoggedIn(first, latest -> {
            used.complete(latest);
            return CompletableFuture.completedFuture(null);
        });

        time.advance(Duration.ofSeconds(61));
        assertThat(logs.messages()).isEmpty();
        time.advance(Duration.ofSeconds(60));
        assertThat(logs.messages()).singleElement().asString().contains("has not answered yet");

        Credentials second = new Credentials("app", "second");
        answer.complete(second);
        assertThat(used.join()).isSameAs(second);
    }
}
