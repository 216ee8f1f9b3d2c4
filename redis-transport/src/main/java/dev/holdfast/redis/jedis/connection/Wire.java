package dev.holdfast.redis.jedis.connection;

import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Credentials;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CredentialsSource;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisSocketFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.SafeEncoder;

/**
 * One socket to a server, logged in. One thread may read while another writes; writers have to take turns. Jedis would
 * open a closed connection again by itself at the next command; this one stays closed, because what is in flight would
 * be confused.
 */
final class Wire extends Connection {

    private final Socket socket;

    /** False while the constructor of the superclass connects. */
    private boolean opened;

    private final long openedAt = TimeSource.system().nanos();

    /** Has the connection log in again by this function whenever the credentials change. */
    private Function<Function<Credentials, CompletionStage<?>>, Subscription> renewal = logIn -> () -> {};

    /**
     * Connects and logs in.
     *
     * @throws JedisConnectionException if the server is out of reach
     * @throws JedisDataException if it refuses
     */
    Wire(Address to, JedisClientConfig settings) {
        this(new KnownSocket(new DefaultJedisSocketFactory(new HostAndPort(to.host(), to.port()), settings)), settings);
    }

    private Wire(KnownSocket source, JedisClientConfig settings) {
        super(source, settings);
        opened = true;
        socket = source.socket();
        try {
            // Who waits for an answer has a timeout of its own; messages may not come for days.
            socket.setSoTimeout(0);
        } catch (SocketException e) {
            cut();
            throw new JedisConnectionException(e);
        }
    }

    /** Keeps the socket, to which Jedis gives no access. */
    private static final class KnownSocket implements JedisSocketFactory {

        private final JedisSocketFactory sockets;
        private @Nullable Socket created;

        KnownSocket(JedisSocketFactory sockets) {
            this.sockets = sockets;
        }

        @Override
        public Socket createSocket() {
            Socket socket = sockets.createSocket();
            created = socket;
            return socket;
        }

        Socket socket() {
            if (created == null) throw new IllegalStateException("Jedis has not connected");
            return created;
        }
    }

    /** @param used what the source answered for this connection */
    void loggedInBy(CredentialsSource source, Credentials used) {
        renewal = logIn -> source.keepLoggedIn(used, logIn);
    }

    /**
     * Calls this function with new credentials, if those of this connection can change.
     *
     * @return to be closed with the connection
     */
    Subscription keepLoggedIn(Function<Credentials, CompletionStage<?>> logIn) {
        return renewal.apply(logIn);
    }

    boolean hasLasted(Duration time) {
        return TimeSource.system().nanos() - openedAt >= time.toNanos();
    }

    @Override
    public void connect() {
        if (opened) {
            if (!isConnected()) throw new JedisConnectionException("the connection is closed");
            return;
        }
        super.connect();
    }

    /** How many bytes the socket takes at least before a write blocks, if the server reads none of them. */
    int room() {
        try {
            // The system counts more than the bytes.
            return socket.getSendBufferSize() / 4;
        } catch (SocketException e) {
            return 0;
        }
    }

    void send(List<String> parts) {
        write(encoded(parts));
        flush();
    }

    /** Sends what is in the buffer. */
    @Override
    public void flush() {
        super.flush();
    }

    /** The command that logs in. */
    static List<String> auth(Credentials credentials) {
        return List.of("AUTH", credentials.user(), credentials.password());
    }

    static byte[][] encoded(List<String> parts) {
        byte[][] encoded = new byte[parts.size()][];
        for (int i = 0; i < encoded.length; i++) encoded[i] = SafeEncoder.encode(parts.get(i));
        return encoded;
    }

    /**
     * Puts a command into the buffer, which {@link #flush} sends. A large one is sent at once.
     *
     * @param command its name and its arguments
     */
    void write(byte[][] command) {
        byte[][] arguments = new byte[command.length - 1][];
        System.arraycopy(command, 1, arguments, 0, arguments.length);
        sendCommand(() -> command[0], arguments);
    }

    /** Blocks for the next reply. An error of the server is returned, not thrown. */
    @Nullable
    Object read() {
        try {
            return getUnflushedObject();
        } catch (JedisDataException e) {
            return e;
        }
    }

    /** Lets the kernel deliver what was written after the socket is closed. By default Jedis aborts its sockets. */
    void deliverAfterClose() {
        try {
            socket.setSoLinger(false, 0);
        } catch (SocketException e) {
            // The socket is closed already.
        }
    }

    /** Closes the socket at once, also while another thread reads or writes. */
    void cut() {
        try {
            socket.close();
        } catch (IOException | OutOfMemoryError e) {
            // Nobody uses it again.
        }
    }

    /** The text of an error that a server sent; null for all other failures. */
    static @Nullable String serverError(Throwable failure) {
        return failure instanceof JedisDataException ? String.valueOf(failure.getMessage()) : null;
    }

    static boolean isMessage(String type) {
        return type.equalsIgnoreCase(Protocol.ResponseKeyword.MESSAGE.name());
    }
}
