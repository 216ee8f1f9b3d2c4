package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.spi.LeaseStore;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GraceLeaseStoreTest {

    /** A client's view is no member of a quorum, and has no further view. */
    private static final Set<String> NOT_FOR_A_VIEW = Set.of("asMember", "introduce", "withGracePeriod");

    @Test
    void itForwardsEveryMethodOfAStoreInsteadOfInheritingItsDefault() throws Exception {
        List<Method> inherited = new ArrayList<>();
        for (Method method : LeaseStore.class.getMethods())
            if (!Modifier.isStatic(method.getModifiers())
                    && GraceLeaseStore.class
                            .getMethod(method.getName(), method.getParameterTypes())
                            .isDefault()) inherited.add(method);
        assertThat(inherited).extracting(Method::getName).containsExactlyInAnyOrderElementsOf(NOT_FOR_A_VIEW);
    }
}
