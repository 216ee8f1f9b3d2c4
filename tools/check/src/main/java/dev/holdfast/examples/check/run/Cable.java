package dev.holdfast.examples.check.run;

import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.rig.TcpProxy;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** The connections of one client to one server, which can be cut. */
final class Cable extends TcpProxy {

    private static final int BUFFER = 1 << 16;

    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final ServerUri uri;
    private volatile boolean silent;
    private volatile int requestMillis;
    private volatile int replyMillis;

    private Cable(Address server, ServerUri uri) {
        super(new InetSocketAddress(server.host(), server.port()));
        this.uri = uri;
        open();
    }

    /** Whether the address is that of a single host without TLS: a proxy would not have the name of its certificate. */
    static boolean canReach(String uri) {
        return ServerUri.parse(uri).plainServer().isPresent();
    }

    /** @param uri an address that {@linkplain #canReach can be reached} */
    static Cable to(String uri) {
        ServerUri given = ServerUri.parse(uri);
        return new Cable(given.plainServer().orElseThrow(), given);
    }

    /** The address for the client, with the same user and parameters. */
    String address() {
        return uri.at(new Address("127.0.0.1", port()));
    }

    @Override
    protected void join(Socket client, Socket upstream) {
        sockets.add(client);
        start(() -> pass(client, upstream, () -> requestMillis));
        start(() -> pass(upstream, client, () -> replyMillis));
    }

    private void pass(Socket from, Socket to, IntSupplier delayMillis) throws IOException, InterruptedException {
        try (from;
                to) {
            byte[] buffer = new byte[BUFFER];
            InputStream in = from.getInputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                TimeUnit.MILLISECONDS.sleep(delayMillis.getAsInt());
                while (silent) {
                    TimeUnit.MILLISECONDS.sleep(10);
                }
                to.getOutputStream().write(buffer, 0, length);
            }
        }
    }

    /** Resets all connections. */
    void cut() throws IOException {
        for (Socket socket = sockets.poll(); socket != null; socket = sockets.poll()) {
            if (!socket.isClosed()) {
                socket.setSoLinger(true, 0);
                socket.close();
            }
        }
    }

    /** Delays each chunk by these times. One that arrives meanwhile takes up to twice as long, which is jitter. */
    void delay(int requestMillis, int replyMillis) {
        this.requestMillis = requestMillis;
        this.replyMillis = replyMillis;
    }

    /** As in a network that is interrupted: what was sent arrives when it is over. */
    void silence(boolean now) {
        silent = now;
    }
}
