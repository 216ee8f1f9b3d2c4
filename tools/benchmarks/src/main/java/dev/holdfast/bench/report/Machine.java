package dev.holdfast.bench.report;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The machine, the versions and the settings of a run. */
public final class Machine {

    private static final double CALM = 0.3;
    private static final int PATIENCE_SECONDS = 5;

    private Machine() {}

    public static Map<String, String> facts(String server, String rounds, String command)
            throws IOException, InterruptedException {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("command", command);
        facts.put("date", LocalDate.now(ZoneOffset.UTC).toString());
        facts.put("processors", system.getAvailableProcessors() + " x " + processor());
        facts.put("memory", (system.getTotalMemorySize() >> 30) + " GiB");
        facts.put("system", system.getName() + " " + system.getVersion() + ", " + system.getArch());
        facts.put("Java", "Java " + Runtime.version());
        facts.put("versions", versions());
        facts.put("server", server);
        facts.put("rounds", rounds);
        double busy = busy(system);
        facts.put("processors busy before the run", String.format(Locale.ROOT, "%.2f", busy));
        if (busy > CALM) facts.put("note", "the machine was busy before the run, so these figures are unreliable");
        return facts;
    }

    /**
     * How many processors are busy before anything is measured. Waits some seconds for calm, because the build that ran
     * just before does not matter. (The load average over a minute would still include it.)
     */
    private static double busy(OperatingSystemMXBean system) throws InterruptedException {
        double busy = Double.POSITIVE_INFINITY;
        system.getCpuLoad();
        for (int second = 0; second < PATIENCE_SECONDS && busy > CALM; second++) {
            Thread.sleep(1_000);
            busy = Math.max(0, system.getCpuLoad()) * system.getAvailableProcessors();
        }
        return busy;
    }

    /** The libraries, as the build knows them. */
    private static String versions() throws IOException {
        Properties versions = new Properties();
        try (InputStream in = Machine.class.getResourceAsStream("versions.properties")) {
            versions.load(in);
        }
        return versions.stringPropertyNames().stream()
                .sorted()
                .map(library -> library.replace('_', ' ') + " " + versions.getProperty(library))
                .collect(Collectors.joining(", "));
    }

    private static String processor() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            return lines.filter(line -> line.startsWith("model name"))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst()
                    .orElse(System.getProperty("os.arch"));
        } catch (IOException elsewhere) {
            return System.getProperty("os.arch");
        }
    }
}
