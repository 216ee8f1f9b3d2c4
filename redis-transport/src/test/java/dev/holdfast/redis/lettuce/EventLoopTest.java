package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventLoopTest {

    /** An application may shut its client's threads down at any time. A command must then fail through its stage. */
    @Test
    void wakingALoopThatHasEndedDoesNotThrow() {
        EventExecutor loop = new DefaultEventExecutor();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();

        assertThatCode(() -> EventLoop.wakeEarly(loop)).doesNotThrowAnyException();
    }
}
