package dev.holdfast.bench.trial;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;

/** Flight recordings of this JVM, with a summary of its hottest methods and allocations. */
public final class Profile {

    private static final String ALL = ".*";
    private static final String OURS = "dev\\.holdfast\\.(?!bench\\.).*";

    private Profile() {}

    /** Records the work into the file, with the JDK's profiling settings, and returns the summary. */
    public static List<String> record(Path file, Callable<?> work) throws Exception {
        Files.createDirectories(file.toAbsolutePath().getParent());
        try (Recording recording = new Recording(Configuration.getConfiguration("profile"))) {
            recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(10));
            recording.start();
            work.call();
            recording.stop();
            recording.dump(file);
        }
        List<RecordedEvent> events = RecordingFile.readAllEvents(file);
        List<String> lines = new ArrayList<>(List.of("hottest methods:"));
        lines.addAll(top(events, "jdk.ExecutionSample", ALL));
        lines.add("Holdfast's methods, including their callees:");
        lines.addAll(top(events, "jdk.ExecutionSample", OURS));
        lines.add("allocations, by Holdfast's method:");
        lines.addAll(top(events, "jdk.ObjectAllocationSample", OURS));
        return lines;
    }

    /** The share of each method in the events. An event counts for the innermost method of its stack that matches. */
    private static List<String> top(List<RecordedEvent> events, String type, String methods) {
        Map<String, Double> weights = new HashMap<>();
        double all = 0;
        for (RecordedEvent event : events) {
            if (!event.getEventType().getName().equals(type) || event.getStackTrace() == null) continue;
            double weight = event.hasField("weight") ? event.getLong("weight") : 1;
            all += weight;
            event.getStackTrace().getFrames().stream()
                    .filter(RecordedFrame::isJavaFrame)
                    .map(RecordedFrame::getMethod)
                    .map(method -> method.getType().getName() + "." + method.getName())
                    .filter(method -> method.matches(methods))
                    .findFirst()
                    .ifPresent(method -> weights.merge(method, weight, Double::sum));
        }
        double total = all;
        return weights.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(12)
                .map(entry -> String.format("  %4.1f %%  %s", 100 * entry.getValue() / total, entry.getKey()))
                .toList();
    }
}
