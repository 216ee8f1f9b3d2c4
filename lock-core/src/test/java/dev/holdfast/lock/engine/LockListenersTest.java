package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.micrometer.LockMeters;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every event of the listener interface must reach both listeners, including events added later. */
class LockListenersTest {

    /** What builds on other events, or is of no use to meters. */
    private static final List<String> NOT_MEASURED = List.of("andThen(1)", "renewed(2)");

    private static Stream<String> events(Class<?> listener) {
        return Arrays.stream(listener.getDeclaredMethods())
                .filter(method -> !method.isSynthetic() && !Modifier.isStatic(method.getModifiers()))
                .map(LockListenersTest::text);
    }

    private static String text(Method method) {
        return method.getName() + '(' + method.getParameterCount() + ')';
    }

    @Test
    void everyEventReachesBothListeners() {
        assertThat(events(LockListeners.class))
                .containsAll(events(LockListener.class)
                        .filter(each -> !each.equals("andThen(1)"))
                        .toList());
    }

    @Test
    void everyEventIsMeasured() {
        assertThat(events(LockMeters.class))
                .containsAll(events(LockListener.class)
                        .filter(each -> !NOT_MEASURED.contains(each))
                        .toList());
    }
}
