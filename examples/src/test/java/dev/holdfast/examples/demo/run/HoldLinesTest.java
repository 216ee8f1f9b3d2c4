package dev.holdfast.examples.demo.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.demo.run.LiveState.Stretch;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HoldLinesTest {

    private final HoldLines lines = new HoldLines(List.of("A"));

    private Stretch held(String account, double from, double to) {
        Stretch hold = new Stretch(account, 1, 2, from, to, to, "released");
        lines.over(hold);
        return hold;
    }

    @Test
    void onlyTheBusiestAreShownAtFirst() {
        Stretch busy = held("A", 1, 1.5);
        held("B", 1, 1.5);
        assertThat(lines.lanes()).containsExactly("A");
        assertThat(lines.takeFresh()).containsExactly(busy);
        assertThat(lines.takeFresh()).as("each once").isEmpty();
    }

    @Test
    void lockWithTroubleIsShownWithWhatCameBefore() {
        Stretch before = held("B", 1, 2);
        held("C", 1, 2);
        lines.trouble("B", 2);
        lines.trouble("B", 2);
        Stretch after = held("B", 2, 3);
        assertThat(lines.lanes()).containsExactly("A", "B");
        assertThat(lines.takeFresh()).containsExactly(before, after);
    }

    @Test
    void everyTroubledLockIsShownWhileItsTroubleCanBeSeen() {
        List.of("B", "C", "D").forEach(account -> lines.trouble(account, 1));
        assertThat(lines.lanes()).containsExactly("A", "B", "C", "D");
        lines.trouble("C", 13);
        held("A", 13, 14);
        assertThat(lines.lanes()).containsExactly("A", "C");
    }
}
