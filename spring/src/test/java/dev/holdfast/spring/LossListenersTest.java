package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LossListenersTest {

    private final LossListeners listeners = new LossListeners();
    private final List<String> notified = new ArrayList<>();

    @Test
    void theRemainingListenersRunInOrder() {
        listeners.add(() -> notified.add("outer"));
        listeners.add(() -> notified.add("finished")).close();
        listeners.add(() -> notified.add("nested"));
        assertThat(notified).isEmpty();
        listeners.reportLoss();
        assertThat(notified).containsExactly("outer", "nested");
    }

    @Test
    void aListenerThatComesDuringOrAfterTheReportRunsOnce() {
        listeners.add(() -> listeners.add(() -> notified.add("during")));
        listeners.reportLoss();
        listeners.add(() -> notified.add("after"));
        assertThat(notified).containsExactly("during", "after");
    }
}
