package dev.holdfast.scenarios;

import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.TcpProxy;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The network between clients and one server. Its faults last until it is closed. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write means a closed socket, which its reader notices
final class Network extends TcpProxy {

    /** The client side of each connection that passes data. */
    private final Set<Socket> live = ConcurrentHashMap.newKeySet();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile Duration oneWay = Duration.ZERO;

    Network(LocalRedis server) {
        super(server.address());
        open();
    }

    void delay(Duration roundTrip) {
        oneWay = roundTrip.dividedBy(2);
    }

    /** Discards all data of the open connections, like a NAT gateway that has forgotten them. New connections work. */
    void dropSilently() {
        live.clear();
    }

    /** Closes the open connections. New ones reach this server. */
    void reconnectTo(LocalRedis server) throws IOException {
        moveTo(server.address());
        for (Socket client : List.copyOf(live)) client.close();
    }

    @Override
    protected void join(Socket client, Socket upstream) {
        live.add(client);
        start(() -> pass(client, upstream, client));
        start(() -> pass(upstream, client, client));
    }

    private void pass(Socket from, Socket to, Socket client) throws IOException {
        try (from;
                to) {
            byte[] buffer = new byte[8192];
            for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                if (live.contains(client)) send(to, Arrays.copyOf(buffer, length));
            }
        } finally {
            live.remove(client);
        }
    }

    private void send(Socket to, byte[] bytes) throws IOException {
        if (oneWay.isZero()) to.getOutputStream().write(bytes);
        else
            timer.schedule(
                    () -> {
                        to.getOutputStream().write(bytes);
                        return null;
                    },
                    oneWay.toMillis(),
                    TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        super.close();
        timer.shutdownNow();
    }
}
