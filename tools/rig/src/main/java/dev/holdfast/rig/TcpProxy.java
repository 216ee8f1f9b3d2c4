package dev.holdfast.rig;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A proxy on a free port of 127.0.0.1. For each connection that it accepts it opens one to the server; what passes
 * between the two is up to the subclass.
 */
public abstract class TcpProxy implements AutoCloseable {

    /** What a thread of a proxy does. It ends when a connection breaks. */
    protected interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final ServerSocket entrance;
    private final AtomicInteger accepted = new AtomicInteger();
    private final Collection<Socket> sockets = new ConcurrentLinkedQueue<>();
    private volatile InetSocketAddress server;

    /** The subclass calls {@link #open()} at the end of its constructor. */
    protected TcpProxy(InetSocketAddress server) {
        this.server = server;
        try {
            entrance = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw Trouble.of("cannot open a proxy: " + e.getMessage(), e);
        }
    }

    /** Begins to accept connections. */
    protected final void open() {
        start(this::accept);
    }

    /** The port for clients, on 127.0.0.1. */
    public final int port() {
        return entrance.getLocalPort();
    }

    /** The address for clients of a Redis. */
    public final String uri() {
        return "redis://127.0.0.1:" + port();
    }

    /** The number of connections so far. */
    public final int accepted() {
        return accepted.get();
    }

    /** Leads new connections to another server, as after a change of its DNS entry. */
    public final void moveTo(InetSocketAddress other) {
        server = other;
    }

    /** Whether new connections are accepted at the moment; otherwise they are reset. */
    protected boolean admits() {
        return true;
    }

    /** {@linkplain #start Starts} what passes data between the two. */
    protected abstract void join(Socket client, Socket upstream) throws IOException;

    private void accept() throws IOException {
        while (true) {
            Socket client = entrance.accept();
            if (!admits()) {
                client.setSoLinger(true, 0);
                client.close();
                continue;
            }
            Socket upstream = new Socket();
            sockets.add(client);
            sockets.add(upstream);
            try {
                upstream.connect(server);
                client.setTcpNoDelay(true);
                upstream.setTcpNoDelay(true);
                accepted.incrementAndGet();
                join(client, upstream);
            } catch (IOException unreachable) {
                client.close();
                upstream.close();
            }
        }
    }

    /** Runs this on a thread of its own. */
    protected final void start(Step step) {
        Thread thread = new Thread(
                () -> {
                    try {
                        step.run();
                    } catch (IOException broken) {
                        // Broken connections are the purpose of this class.
                    } catch (InterruptedException interrupted) {
                        Thread.currentThread().interrupt();
                    }
                },
                "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** Accepts no more connections, and closes all. */
    @Override
    public void close() {
        closeQuietly(entrance);
        sockets.forEach(TcpProxy::closeQuietly);
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException broken) {
            // It is of no use any more.
        }
    }
}
