package dev.holdfast.rig;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** Addresses at which nobody listens. */
public final class Ports {

    /** A host name that cannot be resolved. It is too long for DNS, so no query leaves the machine. */
    public static final String NO_HOST = "x".repeat(64);

    private Ports() {}

    /** A port of 127.0.0.1 that nobody has at the moment. */
    public static int free() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw Trouble.of("no free port: " + e.getMessage(), e);
        }
    }
}
