package dev.holdfast.rig;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/**
 * A proxy that adds latency. It passes on data after half of the round trip, in both directions, in order and without a
 * limit on the amount in flight. Each direction of a connection has one reading and one writing thread.
 */
public final class DelayProxy extends TcpProxy {

    private final long halfNanos;

    /** @param roundTrip the added round trip time, longer than zero */
    public DelayProxy(InetSocketAddress server, Duration roundTrip) {
        super(server);
        this.halfNanos = roundTrip.toNanos() / 2;
        open();
    }

    @Override
    protected void join(Socket client, Socket upstream) {
        pass(new DelayLine(client, upstream, halfNanos));
        pass(new DelayLine(upstream, client, halfNanos));
    }

    private void pass(DelayLine line) {
        start(line::read);
        start(line::write);
    }
}
