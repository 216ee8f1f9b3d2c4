package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** People paste the manual's commands into zsh, the shell of macOS, where {@code #} starts no comment at the prompt. */
class ShellBlocksTest {

    private static final Pattern BLOCK =
            Pattern.compile("^ *```(sh|bash|zsh|shell|console)\\R(.*?)^ *```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");
    private static final Pattern COMMENT = Pattern.compile("(^|[\\s;])#");

    @Test
    void noCommandHasAComment() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path page : LinksTest.pages())
            for (String line : commented(Files.readString(Path.of("..").resolve(page)))) found.add(page + ": " + line);
        assertThat(found).as("comments to move into the text").isEmpty();
    }

    @Test
    void aCommentWouldBeFound() {
        assertThat(commented("""
                        # A heading
                        ```sh
                        # alone
                        ./demo  # behind
                        echo 'a # b' redis-sentinel://host/0#name
                        ```
                        1. In a list:
                           ```console
                           $ ls # at a prompt
                           # output
                           ```
                        ```properties
                        # another language
                        ```
                        """)).containsExactly("# alone", "./demo  # behind", "$ ls # at a prompt");
    }

    private static List<String> commented(String page) {
        return BLOCK.matcher(page)
                .results()
                .flatMap(block -> block.group(2)
                        .lines()
                        .map(String::strip)
                        .filter(line -> !block.group(1).equals("console") || line.startsWith("$ ")))
                .filter(line ->
                        COMMENT.matcher(QUOTED.matcher(line).replaceAll("x")).find())
                .toList();
    }
}
