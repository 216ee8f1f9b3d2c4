package dev.holdfast.redis.testing;

import dev.holdfast.rig.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** An address whose host can vanish. Connections that it had or accepted until the address moves stay silent for ever. */
public final class VanishingHost extends TcpProxy {

    private final List<Link> links = new CopyOnWriteArrayList<>();
    private volatile boolean vanished;

    public VanishingHost(InetSocketAddress server) {
        super(server);
        open();
    }

    public void vanish() {
        vanished = true;
        links.forEach(link -> link.silent = true);
    }

    /** As {@link #vanish}, after the server has closed its connections. */
    public void crash() throws IOException {
        List<Link> open = List.copyOf(links);
        vanish();
        for (Link link : open) link.client.close();
    }

    /** New connections reach the server again. */
    public void moveAddress() {
        vanished = false;
    }

    /** How many connections have sent something in vain. */
    public long unanswered() {
        return count(link -> link.hasLostRequest);
    }

    /** How many of those are still open. */
    public long waiting() {
        return count(link -> link.hasLostRequest && !link.upstream.isClosed());
    }

    /** How many of those the client has aborted. */
    public long aborted() {
        return count(link -> link.hasLostRequest && link.aborted);
    }

    /** How many of those the client has closed in order, so that its kernel would go on retransmitting. */
    public long closedInOrder() {
        return count(link -> link.hasLostRequest && link.closedInOrder);
    }

    private long count(Predicate<Link> which) {
        return links.stream().filter(which).count();
    }

    @Override
    protected void join(Socket client, Socket upstream) {
        Link link = new Link(client, upstream);
        links.add(link);
        if (vanished) link.silent = true;
        start(link::requests);
        start(link::replies);
    }

    private static final class Link {

        private final Socket client;
        private final Socket upstream;
        private volatile boolean silent;
        private volatile boolean hasLostRequest;
        private volatile boolean aborted;
        private volatile boolean closedInOrder;

        Link(Socket client, Socket upstream) {
            this.client = client;
            this.upstream = upstream;
        }

        void requests() throws IOException {
            byte[] buffer = new byte[16_384];
            try (upstream) {
                for (int length = read(buffer); length >= 0; length = read(buffer)) {
                    if (silent) hasLostRequest = true;
                    else upstream.getOutputStream().write(buffer, 0, length);
                }
            }
        }

        private int read(byte[] buffer) throws IOException {
            try {
                int length = client.getInputStream().read(buffer);
                closedInOrder = length < 0;
                return length;
            } catch (SocketException e) {
                aborted = !client.isClosed();
                return -1;
            }
        }

        void replies() throws IOException {
            byte[] buffer = new byte[16_384];
            while (true) {
                int length = upstream.getInputStream().read(buffer);
                if (length < 0) return;
                if (!silent) client.getOutputStream().write(buffer, 0, length);
            }
        }
    }
}
