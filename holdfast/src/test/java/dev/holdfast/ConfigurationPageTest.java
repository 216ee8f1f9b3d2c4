package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.BufferOptions;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.id.IdOptions;
import dev.holdfast.counter.idempotency.IdempotencyOptions;
import dev.holdfast.counter.sequence.SequencerOptions;
import dev.holdfast.counter.version.VersionedOptions;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.election.LeaderObserver;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.serial.SerialExecutor;
import dev.holdfast.redis.lettuce.LettuceTransport;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * {@code docs/reference/configuration.md}, with the tables of defaults that it links to, has every option of every
 * exported class but the lower-level builders, no other, and the defaults the code has.
 */
class ConfigurationPageTest {

    private static final Path TOP = Path.of("").toAbsolutePath().getParent();

    /** A type of a list of exported API, such as {@code dev.holdfast.lock.Locks$Builder}. */
    private static final Pattern TYPE = Pattern.compile("(?:class|record) ([\\w.$]+)");

    private static final Pattern METHOD = Pattern.compile("^    public (\\S+) (\\w+)\\(");
    private static final Pattern ROW = Pattern.compile("^\\| `([a-z]\\w*)` \\| ([^|]*) \\|");

    /** A type has a section with a row for each option, one row that lists them, or a link to a feature's table. */
    private static final Pattern HEADING = Pattern.compile("^(?:### |[-|] \\[?)`([A-Z][\\w.]+)`");

    private static final Pattern LINKED = Pattern.compile("^[-|] \\[`[\\w.]+`]\\(\\.\\./([\\w/.-]+)#([\\w-]+)\\)");

    private static final Pattern OPTION = Pattern.compile("`([a-z]\\w*)[`(]");

    private static final Pattern LISTED = Pattern.compile("`(\\w+)` \\(([^()]*)\\)");

    /** Options that have their rows with another type. */
    private static final Pattern AS_IN = Pattern.compile("As in \\[?`([\\w.]+)`[^:]*: (`[^.]*`)\\.");

    /** A builder that says what a saga does, not how. */
    private static final String NO_SETTINGS = "Saga.Builder";

    /** The page only names these builders, and leaves their options to the Javadoc. */
    private static final Set<String> LOWER_LEVEL = Set.of(
            "LettuceTransport.Builder",
            "Locks.Builder",
            "Counters.Builder",
            "Meetings.Builder",
            "QuorumLeaseStore.Builder");

    @Test
    void namesTheLowerLevelBuilders() throws IOException {
        String page = Files.readString(TOP.resolve("docs/reference/configuration.md"));
        for (String type : LOWER_LEVEL) assertThat(page).contains("`" + type + "`");
    }

    @Test
    void hasEveryOptionAndNoOther() throws IOException {
        List<String> described = new ArrayList<>();
        page().forEach((type, rows) -> rows.keySet().forEach(option -> described.add(type + "." + option)));
        assertThat(described).containsExactlyInAnyOrderElementsOf(exported());
    }

    @Test
    void namesTheDefaults() throws Exception {
        Map<String, Map<String, String>> page = page();
        List<String> said = new ArrayList<>();
        List<String> real = new ArrayList<>();
        for (Object settings : settings()) {
            String type = simple(settings.getClass().getName());
            // Holdfast.Builder takes some of its defaults from the builders below it.
            String section = LOWER_LEVEL.contains(type) ? "Holdfast.Builder" : type;
            page.getOrDefault(section, Map.of()).forEach((option, text) -> {
                String value = plain(valueOf(settings, option));
                if (value == null) return;
                said.add(type + "." + option + ": " + text);
                real.add(type + "." + option + ": " + value);
            });
        }
        assertThat(said).hasSizeGreaterThan(30).containsExactlyElementsOf(real);
    }

    private static List<Object> settings() {
        Locks.Builder locks = Locks.builder(new InMemoryLeaseStore());
        try (Locks client = locks.build()) {
            return List.of(
                    Holdfast.builder("redis://localhost"),
                    LettuceTransport.builder("redis://localhost"),
                    locks,
                    LeaderElection.builder(client.lock("name")),
                    LeaderObserver.builder(() -> {
                        throw new UnsupportedOperationException();
                    }),
                    SerialExecutor.builder(client),
                    LeaseOptions.defaults(),
                    CounterOptions.defaults(),
                    BufferOptions.defaults(),
                    IdOptions.defaults(),
                    IdempotencyOptions.defaults(),
                    SequencerOptions.defaults(),
                    VersionedOptions.defaults());
        }
    }

    /** Options can be asked; builders keep what they were told in a field of the option's name, or in none. */
    private static Object valueOf(Object settings, String option) {
        try {
            if (option.startsWith("with")) {
                String getter = option.substring(4, 5).toLowerCase(Locale.ROOT) + option.substring(5);
                return settings.getClass().getMethod(getter).invoke(settings);
            }
            for (Field field : settings.getClass().getDeclaredFields()) {
                if (!field.getName().equals(option)) continue;
                field.setAccessible(true);
                Object value = field.get(settings);
                return value instanceof Duration || value instanceof Number ? value : new Object();
            }
            return new Object();
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** As the page says it; null for what it describes in words. */
    private static String plain(Object value) {
        if (value instanceof Optional<?> optional) return optional.isEmpty() ? "none" : plain(optional.get());
        if (value instanceof Boolean yes) return yes ? "yes" : "no";
        if (value instanceof Enum<?>) return value.toString();
        if (value instanceof Number)
            return String.format(Locale.ROOT, "%,d", value).replace(',', ' ');
        return value instanceof Duration duration ? plain(duration) : null;
    }

    private static String plain(Duration duration) {
        if (duration.toMillisPart() > 0) return duration.toMillis() + " ms";
        if (duration.isZero() || duration.toSecondsPart() > 0) return duration.toSeconds() + " s";
        return duration.toMinutesPart() > 0 ? duration.toMinutes() + " min" : duration.toHours() + " h";
    }

    /** For each type that the page names, its rows: option and default. */
    private static Map<String, Map<String, String>> page() throws IOException {
        Map<String, Map<String, String>> types = new TreeMap<>();
        Map<String, String> rows = new LinkedHashMap<>();
        for (String line : Files.readAllLines(TOP.resolve("docs/reference/configuration.md"))) {
            if (line.equals("## Exceptions")) break;
            Matcher heading = HEADING.matcher(line);
            if (heading.find()) types.put(heading.group(1), rows = new LinkedHashMap<>());
            else if (line.startsWith("#")) rows = new LinkedHashMap<>();
            Matcher linked = LINKED.matcher(line);
            if (linked.find()) rows.putAll(featureDefaults(linked.group(1), linked.group(2)));
            Matcher row = ROW.matcher(line);
            if (row.find()) rows.put(row.group(1), row.group(2));
            Matcher listed = LISTED.matcher(line);
            while (HEADING.matcher(line).find() && listed.find()) rows.put(listed.group(1), listed.group(2));
            Matcher same = AS_IN.matcher(line);
            if (!same.find()) continue;
            for (String option : same.group(2).replaceAll("[ `]", "").split(","))
                rows.put(option, described(types, same.group(1), option));
        }
        return types;
    }

    /** Reads the table of a section, if it has one with the column "default". */
    private static Map<String, String> featureDefaults(String page, String anchor) throws IOException {
        Map<String, String> defaults = new LinkedHashMap<>();
        boolean inSection = false;
        int column = -1;
        for (String line : Files.readAllLines(TOP.resolve("docs").resolve(page))) {
            if (line.startsWith("#"))
                inSection = line.replaceFirst("#+ ", "").replace(' ', '-').equalsIgnoreCase(anchor);
            List<String> cells = List.of(line.split(" \\| ", -1));
            if (!inSection || !line.startsWith("|")) column = -1;
            else if (column < 0) column = cells.indexOf("default");
            else
                for (Matcher option = OPTION.matcher(cells.get(0)); option.find(); )
                    defaults.put(option.group(1), cells.get(column));
        }
        return defaults;
    }

    private static String described(Map<String, Map<String, String>> types, String type, String option) {
        String text = types.getOrDefault(type, Map.of()).get(option);
        return Objects.requireNonNull(text, () -> "no row for " + type + "." + option);
    }

    /** What changes a copy of options, or returns the builder it is called on. */
    private static Set<String> exported() throws IOException {
        Set<String> options = new TreeSet<>();
        for (Path list : lists()) {
            String type = "";
            for (String line : Files.readAllLines(list)) {
                Matcher next = TYPE.matcher(line);
                if (!line.startsWith(" ")) type = next.find() ? next.group(1) : "";
                Matcher method = METHOD.matcher(line);
                if (!method.find() || !method.group(1).replaceFirst("<.*", "").equals(type)) continue;
                String name = simple(type);
                // The page has one sentence on the clock of tests.
                if (method.group(2).equals("time") || LOWER_LEVEL.contains(name)) continue;
                if (name.endsWith("Options") || name.endsWith(".Builder") && !name.equals(NO_SETTINGS))
                    options.add(name + "." + method.group(2));
            }
        }
        return options;
    }

    private static List<Path> lists() throws IOException {
        try (Stream<Path> modules = Files.list(TOP)) {
            return modules.map(module -> module.resolve("src/test/api/exported.txt"))
                    .filter(Files::exists)
                    .collect(Collectors.toList());
        }
    }

    private static String simple(String type) {
        return type.substring(type.lastIndexOf('.') + 1).replace('$', '.');
    }
}
