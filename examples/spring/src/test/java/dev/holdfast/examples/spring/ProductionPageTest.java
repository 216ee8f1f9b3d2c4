package dev.holdfast.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.SecurityPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProductionPageTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "production/redis.conf",
                "production/replica.conf",
                "production/sentinel.conf",
                "src/main/resources/application-production.properties"
            })
    void thePageShowsTheWholeFile(String file) throws IOException {
        assertThat(Files.readString(Path.of("../../docs/operate/production.md")))
                .containsAnyOf(
                        "```\n" + Files.readString(Path.of(file)) + "```",
                        "```properties\n" + Files.readString(Path.of(file)) + "```");
    }

    @Test
    void theUserMayRunTheCommandsOfEveryFeature() throws IOException {
        List<String> rules = Files.readAllLines(Path.of("production/redis.conf")).stream()
                .filter(line -> line.startsWith("user shop "))
                .flatMap(line -> List.of(line.split(" ")).stream())
                .toList();
        for (String feature : SecurityPage.features())
            for (String command : SecurityPage.commands(feature))
                assertThat(rules).as(feature).contains("+" + command);
    }
}
