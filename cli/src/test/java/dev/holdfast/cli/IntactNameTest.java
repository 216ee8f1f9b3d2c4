package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IntactNameTest {

    private static Output run(String line, String name) {
        return Output.of(("--redis " + RedisServer.shared().uri() + " " + line.replace("NAME", name)).split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ls NAME",
                "inspect NAME",
                "release --by test NAME",
                "resize NAME 2",
                "counter get NAME",
                "counter add NAME",
                "ls --namespace NAME"
            })
    void aNameThatJavaCouldNotDecodeIsRefused(String line) {
        assertThat(run(line, "M\uFFFDrz").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run(line, "March").exitCode()).isNotEqualTo(ExitCode.USAGE);
    }

    @Test
    void aNameBeyondAsciiIsAccepted() {
        assertThat(run("counter add NAME 0", "März").exitCode()).isZero();
    }
}
