package dev.holdfast.redis.connection;

import dev.holdfast.redis.ServerErrors;

/** Thrown when a cluster node did not execute a command but names the node that will: MOVED or ASK. */
public final class Redirection extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final boolean asks;
    private final String to;

    private Redirection(String message, boolean asks, String to) {
        super(message, null, false, false);
        this.asks = asks;
        this.to = to;
    }

    /** As {@link ServerErrors#classify}, but returns a redirection for MOVED and ASK. */
    public static RuntimeException classify(String error) {
        String[] parts = error.split(" ");
        boolean moved = parts[0].equals("MOVED");
        boolean asks = parts[0].equals("ASK");
        if (parts.length != 3 || !moved && !asks || !isAddress(parts[2])) return ServerErrors.classify(error);
        return new Redirection("Redis refused: " + error, asks, parts[2]);
    }

    private static boolean isAddress(String text) {
        try {
            return Address.of(text, "").port() > 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether this is an ASK: only this command goes to the other node, preceded by ASKING. */
    public boolean asks() {
        return asks;
    }

    /**
     * The node that will execute the command.
     *
     * @param senderHost the host of the node that sent the redirection; used if it names no host
     */
    public Address to(String senderHost) {
        return Address.of(to, senderHost);
    }
}
