package dev.holdfast.counter;

import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExitFlushTest {

    private static WeakReference<?> buffersOfARemovedHook() {
        List<WriteBehind> buffers = new ArrayList<>();
        ExitFlush hook = new ExitFlush(buffers);
        hook.register();
        hook.register();
        hook.remove();
        return new WeakReference<>(buffers);
    }

    @Test
    void aRemovedHookKeepsNothingReachable() {
        WeakReference<?> buffers = buffersOfARemovedHook();
        await().until(() -> {
            System.gc();
            return buffers.get() == null;
        });
    }
}
