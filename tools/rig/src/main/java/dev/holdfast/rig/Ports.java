package dev.holdfast.rig;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;

/** Addresses at which nobody listens. */
public final class Ports {

    /** A host name that cannot be resolved. It is too long for DNS, so no query leaves the machine. */
    public static final String NO_HOST = "x".repeat(64);

    private Ports() {}

    /**
     * A port of 127.0.0.1 on which nobody listens. It is left in TIME_WAIT, so for a minute Linux assigns it to no
     * other socket, while a server that sets SO_REUSEADDR can bind it.
     */
    public static int free() {
        try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                Socket client = new Socket(Proxy.NO_PROXY)) {
            client.connect(listener.getLocalSocketAddress());
            // The side that closes first enters TIME_WAIT.
            listener.accept().close();
            return listener.getLocalPort();
        } catch (IOException e) {
            throw Trouble.of("no free port: " + e.getMessage(), e);
        }
    }
}
