package dev.holdfast.redis.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In place of the server, a script reports a version and records its arguments. */
class ClusterBusTest {

    private static final String SETTING = "--cluster-bus-port-protected-mode no";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "Redis server v=8.12.0, --cluster-enabled, true",
        "Redis server v=10.0.1, --cluster-enabled, true",
        "Redis server v=8.12.0, --appendonly, false",
        "Redis server v=8.8.0, --cluster-enabled, false",
        "Valkey server v=9.1.0, --cluster-enabled, false"
    })
    void onlyAClusterNodeOfANewRedisGetsTheSetting(String version, String option, boolean expected)
            throws IOException, InterruptedException {
        Path program = directory.resolve("redis-server");
        Path arguments = directory.resolve("arguments");
        Files.writeString(program, """
                #!/bin/sh
                if [ "$1" = --version ]; then echo '%s sha=0:0'; else echo "$*" >'%s'; fi
                """.formatted(version, arguments));
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Files.createSymbolicLink(directory.resolve("valkey-server"), program);
        List<String> settings = List.of(option, "yes");

        List<String> line = new ArrayList<>(List.of("sh", "-c", ContainerMachine.entrypoint(settings), "server"));
        line.addAll(settings);
        ProcessBuilder container = new ProcessBuilder(line);
        container.environment().put("PATH", directory + ":" + System.getenv("PATH"));
        assertThat(container.start().waitFor()).isZero();
        assertThat(arguments).hasContent(option + " yes" + (expected ? " " + SETTING : ""));

        Files.delete(arguments);
        try (ServerProcess process = new ServerProcess(program)) {
            process.run(1, settings);
            Awaitility.await().until(() -> Files.exists(arguments) && Files.size(arguments) > 0);
            assertThat(Files.readString(arguments).contains(SETTING)).isEqualTo(expected);
        }
    }
}
