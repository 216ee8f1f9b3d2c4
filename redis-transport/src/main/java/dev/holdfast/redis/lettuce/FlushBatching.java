package dev.holdfast.redis.lettuce;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.SingleThreadEventExecutor;

/**
 * Writes several commands with one system call while the event loop has a backlog, which saves CPU on the client and on the
 * server. Lettuce itself flushes after each command.
 *
 * <p>No timer is involved: a deferred flush waits for the event loop's current work and the tasks that are already queued.
 * Without a backlog each command is flushed at once, because batching would make a few callers and the server take turns instead
 * of working in parallel.
 */
final class FlushBatching extends FlushConsolidationHandler {

    /** The number of queued tasks from which flushes are deferred. */
    static final int BACKLOG = 6;

    /** The most flushes that are merged. Larger batches save little more CPU, and cost throughput under network latency. */
    static final int BATCH = 3;

    FlushBatching() {
        super(BATCH, true);
    }

    @Override
    public void flush(ChannelHandlerContext context) throws Exception {
        if (context.executor() instanceof SingleThreadEventExecutor loop && loop.pendingTasks() >= BACKLOG)
            super.flush(context);
        else context.flush();
    }
}
