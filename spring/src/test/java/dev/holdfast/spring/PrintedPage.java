package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** The classes that a page of the manual prints, compiled as an application would compile them. */
final class PrintedPage extends URLClassLoader {

    private static final Pattern JAVA = Pattern.compile("^```java\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern TYPE = Pattern.compile("^(?:public )?class (\\w+)", Pattern.MULTILINE);

    private PrintedPage(Path classes) throws IOException {
        super(new URL[] {classes.toUri().toURL()}, PrintedPage.class.getClassLoader());
    }

    /** Compiles each block of the page that declares a class. The page's path is relative to {@code docs}. */
    static PrintedPage compile(String page, Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-d", directory.toString(), "-cp", System.getProperty("java.class.path"), "-proc:none", "-parameters"));
        for (MatchResult block : JAVA.matcher(Files.readString(Path.of("../docs", page)))
                .results()
                .toList()) {
            Matcher type = TYPE.matcher(block.group(1));
            if (type.find())
                arguments.add(Files.writeString(directory.resolve(type.group(1) + ".java"), block.group(1))
                        .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .as("the compiler's exit code")
                .isZero();
        return new PrintedPage(directory);
    }
}
