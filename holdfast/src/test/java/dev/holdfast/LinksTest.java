package dev.holdfast;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Links lead to files and anchors that exist: those on pages, and those in messages, scripts, alerts and comments. */
class LinksTest {

    private static final Path TOP = Path.of("").toAbsolutePath().getParent();

    /** Build output, and what belongs to Git, an IDE or another tool. */
    private static final Pattern FOREIGN_FOLDER = Pattern.compile("target|node_modules|\\.(?!(?:github|ci|mvn)$).*");

    private static final Pattern SOURCE =
            Pattern.compile("[^.]+|.*\\.(?:java|kt|lua|sh|xml|yml|yaml|json|properties|conf|html|js)");

    private static final Pattern LINK = Pattern.compile("(?:]\\(|\\b(?:src|srcset|href)=\")((?!https?:)[^)\"\\s]+)");
    private static final Pattern NAMED_PAGE = Pattern.compile("\\bdocs/[\\w/-]+\\.md(?:#[\\w-]+)?");
    private static final Pattern CODE = Pattern.compile("^ *```.*?^ *```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);
    private static final Pattern HTML_ANCHOR = Pattern.compile("<a id=\"([^\"]+)\"");

    static List<Path> pages() throws IOException {
        return files().stream().filter(file -> file.toString().endsWith(".md")).toList();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksLeadSomewhere(Path page) throws IOException {
        assertThat(brokenLinks(TOP.resolve(page))).as("broken links of " + page).isEmpty();
    }

    @Test
    void theIndexListsEveryPageOfTheManual() throws IOException {
        Path index = Path.of("docs/README.md");
        List<Path> listed = found(LINK, TOP.resolve(index)).stream()
                .map(link -> target(index, link))
                .toList();
        assertThat(pages())
                .filteredOn(page -> page.startsWith("docs") && !page.equals(index) && !listed.contains(page))
                .as("pages that " + index + " does not list")
                .isEmpty();
    }

    @Test
    void thePagesThatCodeAndAlertsNameExist() throws IOException {
        List<String> named = new ArrayList<>();
        List<String> broken = new ArrayList<>();
        for (Path file : files()) {
            if (!SOURCE.matcher(file.getFileName().toString()).matches()) continue;
            for (String link : NAMED_PAGE
                    .matcher(Files.readString(TOP.resolve(file), ISO_8859_1))
                    .results()
                    .map(match -> match.group())
                    .toList()) {
                named.add(link);
                if (!leadsSomewhere(TOP.resolve("README.md"), link)) broken.add(file + ": " + link);
            }
        }
        assertThat(named).contains("docs/operate/hosted.md", "docs/operate/troubleshooting.md#holdfastleaselost");
        assertThat(broken).isEmpty();
    }

    @Test
    void aBrokenLinkWouldBeFound(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("other.md"), """
                # The `@Locked` annotation
                <a id="kept"></a>
                ```sh
                # a comment
                ```
                """);
        Path page = Files.writeString(folder.resolve("page.md"), """
                # Title
                [good](other.md#the-locked-annotation) [good](other.md#kept) [good](#title) [good](https://example.org)
                [bad](gone.md) [bad](other.md#a-comment) [bad](#kept) <img src="gone.png">
                """);
        assertThat(brokenLinks(page)).containsExactly("gone.md", "other.md#a-comment", "#kept", "gone.png");
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : found(LINK, page)) if (!leadsSomewhere(page, link)) broken.add(link);
        return broken;
    }

    private static boolean leadsSomewhere(Path page, String link) throws IOException {
        Path target = target(page, link);
        if (!Files.exists(target)) return false;
        if (!link.contains("#")) return true;
        String anchor = link.substring(link.indexOf('#') + 1);
        return found(HTML_ANCHOR, target).contains(anchor)
                || found(HEADING, target).stream().map(LinksTest::anchor).anyMatch(anchor::equals);
    }

    private static Path target(Path page, String link) {
        String file = link.replaceFirst("#.*", "");
        return file.isEmpty() ? page : page.resolveSibling(file).normalize();
    }

    private static List<String> found(Pattern pattern, Path page) throws IOException {
        return pattern.matcher(CODE.matcher(Files.readString(page)).replaceAll(""))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** GitHub's rule: lower case, hyphens for spaces, and no other punctuation. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\d_ -]", "")
                .replace(' ', '-');
    }

    /** The project's files, relative to its root. Does not ask Git, because a source archive has no repository. */
    private static List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(TOP, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                boolean foreign = !folder.equals(TOP)
                        && FOREIGN_FOLDER
                                .matcher(folder.getFileName().toString())
                                .matches();
                return foreign ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) files.add(TOP.relativize(file));
                return FileVisitResult.CONTINUE;
            }
        });
        return files.stream().sorted().toList();
    }
}
