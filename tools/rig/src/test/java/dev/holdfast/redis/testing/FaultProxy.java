package dev.holdfast.redis.testing;

import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.TcpProxy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A proxy in front of a server, which simulates the faults of networks. */
public final class FaultProxy extends TcpProxy {

    /** How a connection ends: by FIN, as when the peer closes it, or by RST, as when the peer no longer exists. */
    public enum Cut {
        FIN,
        RST
    }

    /** Replies by which a client checks its connections, at any time. */
    private static final Pattern CHECKS =
            Pattern.compile("(\\*3\r\n:[01]\r\n\\$\\d+\r\n\\d+\r\n\\$\\d+\r\necho \\w+\r\n)+");

    /** The beginning of a RESP3 push message, up to the channel's length. */
    private static final Pattern MESSAGE = Pattern.compile(">3\r\n\\$7\r\nmessage\r\n\\$(\\d+)\r\n");

    private final List<Link> links = new CopyOnWriteArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final AtomicReference<@Nullable Cut> swallow = new AtomicReference<>();
    private final AtomicInteger swallowed = new AtomicInteger();
    private final List<String> refusals = new CopyOnWriteArrayList<>();
    private volatile boolean refusing;
    private volatile boolean blackhole;
    private volatile boolean holding;
    private volatile boolean passingEarlier;
    private volatile boolean countingNobody;
    private volatile Duration delay = Duration.ZERO;

    public FaultProxy(LocalRedis server) {
        super(server.address());
        open();
    }

    /**
     * Drops the next reply of the server and closes its connection. Messages to subscribers do not count, nor do a client's checks
     * of its connections.
     */
    public void swallowNextReply(Cut cut) {
        swallow.set(cut);
    }

    /** The number of dropped replies. */
    public int swallowed() {
        return swallowed.get();
    }

    /** Holds replies back until {@link #pass()}. */
    public void holdReplies() {
        links.forEach(link -> link.earlier = true);
        holding = true;
    }

    /** Passes the replies of the connections from before {@link #holdReplies()}, so that no later one overtakes them. */
    public void passEarlierConnections() {
        lock.lock();
        try {
            passingEarlier = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Delays each portion of replies. */
    public void delayReplies(Duration by) {
        delay = by;
    }

    /** Drops all bytes in both directions; new connections are accepted and treated the same way. */
    public void blackhole() {
        blackhole = true;
    }

    /** Drops all bytes of the connections that carry only messages, without closing them. New ones work. */
    public void loseSubscribers() {
        links.stream().filter(Link::listensOnly).forEach(link -> link.lost = true);
    }

    /** Lets scripts see no receiver of what they publish, as some proxies do. The messages arrive. */
    public void countNobody() {
        countingNobody = true;
    }

    /** Resets new connections at once; existing ones stay. */
    public void refuse() {
        refusing = true;
    }

    /** Ends all faults. Dropped bytes are lost. */
    public void pass() {
        lock.lock();
        try {
            blackhole = refusing = holding = passingEarlier = false;
            delay = Duration.ZERO;
            swallow.set(null);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Sends bytes to the client over every connection for commands, as if they came from the server. */
    public void inject(String bytes) {
        for (Link link : links) if (!link.listensOnly()) link.toClient(bytes.getBytes(StandardCharsets.UTF_8));
    }

    /** Closes all connections. */
    public void cut(Cut how) {
        links.forEach(link -> link.cut(how));
    }

    /** Leads new connections to another server, as after a change of its DNS entry. */
    public void moveTo(LocalRedis other) {
        moveTo(other.address());
    }

    /** Resets {@link #hasRefused}. */
    public void forgetRefusals() {
        refusals.clear();
    }

    /** Whether the server has refused something with this code, such as {@code BUSY}. */
    public boolean hasRefused(String code) {
        return refusals.stream().anyMatch(line -> line.startsWith("-" + code + " "));
    }

    @Override
    public void close() {
        pass();
        refusing = true;
        super.close();
    }

    @Override
    protected boolean admits() {
        return !refusing;
    }

    @Override
    protected void join(Socket client, Socket upstream) {
        Link link = new Link(client, upstream);
        links.add(link);
        start(link::requests);
        start(link::replies);
    }

    private static void quietly(Action body) {
        try {
            body.run();
        } catch (IOException e) {
            // Broken connections are the purpose of this class.
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    private final class Link {

        private final Socket client;
        private final Socket upstream;
        private volatile boolean subscriber;
        private volatile boolean pushes;
        private volatile boolean lost;
        private volatile boolean earlier;

        Link(Socket client, Socket upstream) {
            this.client = client;
            this.upstream = upstream;
        }

        void requests() throws IOException {
            try {
                pump(client.getInputStream(), bytes -> {
                    String words = new String(bytes, StandardCharsets.ISO_8859_1);
                    if (words.contains("\r\nSUBSCRIBE\r\n")) subscriber = true;
                    if (words.contains("\r\nHELLO\r\n$1\r\n3\r\n")) pushes = true;
                    if (blackhole || lost) return;
                    // As long as the text that it replaces.
                    if (countingNobody) words = words.replace("heard ~= 0", "false     ");
                    upstream.getOutputStream().write(words.getBytes(StandardCharsets.ISO_8859_1));
                });
            } finally {
                cut(Cut.FIN);
            }
        }

        void replies() throws IOException {
            try {
                pump(upstream.getInputStream(), bytes -> {
                    pause();
                    if (blackhole || lost) return;
                    new String(bytes, StandardCharsets.ISO_8859_1)
                            .lines()
                            .filter(line -> line.startsWith("-"))
                            .forEach(refusals::add);
                    Cut cut = hasReply(bytes) ? swallow.getAndSet(null) : null;
                    if (cut == null) {
                        toClient(bytes);
                        return;
                    }
                    swallowed.incrementAndGet();
                    cut(cut);
                });
            } finally {
                cut(Cut.FIN);
            }
        }

        /** Whether the connection carries only messages: with RESP2 a subscriber can do nothing else. */
        boolean listensOnly() {
            return subscriber && !pushes;
        }

        /** Whether a portion contains anything but messages. A portion that begins with a message ends with one. */
        private boolean hasReply(byte[] bytes) {
            if (listensOnly()) return false;
            String all = new String(bytes, StandardCharsets.ISO_8859_1);
            int from = 0;
            for (Matcher message = MESSAGE.matcher(all).region(0, all.length());
                    message.lookingAt();
                    message.region(from, all.length())) {
                int payload = message.end() + Integer.parseInt(message.group(1)) + "\r\n$".length();
                int length = all.indexOf('\r', payload);
                from = length + 2 * "\r\n".length() + Integer.parseInt(all.substring(payload, length));
            }
            return from < all.length() && !CHECKS.matcher(all.substring(from)).matches();
        }

        void toClient(byte[] bytes) {
            quietly(() -> {
                OutputStream out = client.getOutputStream();
                out.write(bytes);
                out.flush();
            });
        }

        void cut(Cut how) {
            links.remove(this);
            quietly(() -> {
                if (how == Cut.RST) client.setSoLinger(true, 0);
                client.close();
            });
            quietly(upstream::close);
        }

        private void pause() throws IOException {
            lock.lock();
            try {
                if (!delay.isZero()) changed.awaitNanos(delay.toNanos());
                while (holding && !(earlier && passingEarlier)) changed.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            } finally {
                lock.unlock();
            }
        }

        private void pump(InputStream in, Sink sink) throws IOException {
            byte[] buffer = new byte[64 * 1024];
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) sink.take(Arrays.copyOf(buffer, n));
        }
    }

    private interface Sink {
        void take(byte[] bytes) throws IOException;
    }
}
