package dev.holdfast.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The code of docs/features/checkouts.md is the code that this package tests, apart from whitespace. */
class CheckoutsPageTest {

    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @Test
    void thePageShowsExactlyTheTestedClasses() throws IOException {
        String page = Files.readString(Path.of("../docs/features/checkouts.md"));
        assertThat(JAVA.matcher(page).results().map(block -> withoutWhitespace(block.group(1))))
                .containsExactly(source("Checkout"));
        assertThat(page).contains("/checkout/Slots.java)", "/checkout/ExclusiveJobs.java)");
    }

    private static String source(String name) throws IOException {
        String file = Files.readString(Path.of("src/test/java/dev/holdfast/checkout", name + ".java"));
        return withoutWhitespace(file.substring(file.indexOf("import ")));
    }

    private static String withoutWhitespace(String code) {
        return code.replaceAll("\\s", "");
    }
}
