package dev.holdfast.redis.connection;

/** Host and port of a server. */
public record Address(String host, int port) {

    /**
     * Parses {@code host:port}. An IPv6 address needs no brackets.
     *
     * @param defaultHost used if the text names no host: the host of the server that sent the text
     * @throws IllegalArgumentException if the text is not an address
     */
    public static Address of(String text, String defaultHost) {
        int colon = text.lastIndexOf(':');
        if (colon < 0) throw new IllegalArgumentException("not host:port: " + text);
        String host = text.substring(0, colon);
        boolean hostMissing = host.isEmpty() || host.equals("?");
        return new Address(hostMissing ? defaultHost : host, Integer.parseInt(text.substring(colon + 1)));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
