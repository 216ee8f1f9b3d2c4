package dev.holdfast.examples.demo.metrics;

import java.util.Map;
import java.util.TreeMap;

/** The meters at one moment, in the text format of Prometheus. */
record Scrape(String text) {

    /** The values by their series, without gauges that have no value. */
    Map<String, Double> values() {
        Map<String, Double> values = new TreeMap<>();
        text.lines()
                .filter(line -> (line.startsWith("holdfast") || line.startsWith("up ")) && !line.endsWith("NaN"))
                .forEach(line -> {
                    int gap = line.lastIndexOf(' ');
                    values.put(line.substring(0, gap), Double.valueOf(line.substring(gap + 1)));
                });
        return values;
    }

    /** The largest value of the series that begin with this; 0 if there is none. */
    double max(String prefix) {
        return values().entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .mapToDouble(Map.Entry::getValue)
                .max()
                .orElse(0);
    }
}
