package dev.holdfast.scenarios;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.Sentinels;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** The servers and applications of one event on hosts of their own, between which a {@link Router} drops packets. */
final class NetworkTestbed implements Testbed {

    private static final int PORT = 6379;
    private static final int SENTINEL_PORT = 26379;

    private final Router router = new Router();
    private final Path redisServer;
    private final Path folder;
    private final Runnable losingWrites;
    private Application subjects;
    private Application rivals;

    NetworkTestbed(Path redisServer, Path folder, Runnable losingWrites) {
        this.redisServer = redisServer;
        this.folder = folder;
        this.losingWrites = losingWrites;
    }

    @Override
    public Fault start(Event event) throws IOException {
        return switch (event) {
            case CUT -> {
                Host client = connect(server(router.addHost()).uri());
                yield temporary(() -> router.isolate(client), 15);
            }
            case PACKET_LOSS -> {
                Host client = connect(server(router.addHost()).uri());
                yield temporary(() -> router.losePackets(client, 10), 30);
            }
            case FIREWALL -> {
                Host client = connect(server(router.addHost()).uri());
                yield begun -> {
                    router.forgetConnections(client);
                    begun.run();
                };
            }
            case MOVED_ADDRESS -> movedAddress();
            case SENTINEL_VANISH -> sentinelFailover();
            default -> throw new IllegalArgumentException(event + " runs on loopback");
        };
    }

    private Fault temporary(Runnable fault, int seconds) {
        return begun -> {
            fault.run();
            begun.run();
            SECONDS.sleep(seconds);
            router.heal();
        };
    }

    /** The address moves just after a holder has begun to reconnect, so that attempt stays with the dead host. */
    private Fault movedAddress() throws IOException {
        Server primary = server(router.addHost());
        Server replica = server(router.addHost(), "--replicaof", primary.host(), Integer.toString(PORT));
        Deployment.until(() -> replica.command("ROLE").contains("connected"));
        router.pointServiceAt(primary.machine);
        connect("redis://" + Router.SERVICE + ":" + PORT);
        return begun -> {
            loseWrites(primary.machine, List.of(replica.machine));
            router.vanish(primary.machine);
            begun.run();
            SECONDS.sleep(5);
            Deployment.ok(replica, "REPLICAOF", "NO", "ONE");
            router.pointServiceAt(replica.machine);
        };
    }

    /** Each host has a server and a Sentinel, so the first Sentinel of the URI vanishes too. */
    private Fault sentinelFailover() throws IOException {
        List<Host> hosts = List.of(router.addHost(), router.addHost(), router.addHost());
        Iterator<Host> ofServers = hosts.iterator();
        Iterator<Host> ofSentinels = hosts.iterator();
        Sentinels<Server> group = new Sentinels<>("main");
        group.form(
                settings -> server(ofServers.next(), settings),
                settings -> launch(ofSentinels.next(), SENTINEL_PORT, List.of(settings), List.of("--sentinel")),
                Deployment.FAILURE_DETECTION);
        connect(group.uri());
        return begun -> {
            Server primary = group.servers().get(0);
            loseWrites(primary.machine, hosts.subList(1, hosts.size()));
            group.freeze(primary);
            begun.run();
            group.freeze(group.sentinels().get(0));
            group.awaitFailoverFrom(primary);
            group.awaitHealthy();
        };
    }

    private void loseWrites(Host primary, List<Host> replicas) throws InterruptedException {
        for (Host replica : replicas) router.block(primary, replica);
        losingWrites.run();
        MILLISECONDS.sleep(Deployment.LOST_WINDOW.toMillis());
    }

    /** Starts the subjects and the rivals on a host each, and returns that of the subjects. */
    private Host connect(String uri) throws IOException {
        Host host = router.addHost();
        subjects = new ChildApplication(uri, host, folder.resolve("subjects.log"));
        rivals = new ChildApplication(uri, router.addHost(), folder.resolve("rivals.log"));
        return host;
    }

    private Server server(Host host, String... arguments) {
        return launch(host, PORT, List.of("save \"\"", "repl-diskless-sync-delay 0"), List.of(arguments));
    }

    private Server launch(Host host, int port, List<String> settings, List<String> arguments) {
        List<String> lines = new ArrayList<>(List.of("port " + port, "bind " + host.address(), "protected-mode no"));
        lines.addAll(settings);
        try {
            Path home = Files.createDirectories(folder.resolve(host.address() + "-" + port));
            // A replica of an earlier run has left its data.
            Files.deleteIfExists(home.resolve("dump.rdb"));
            Path configuration = Files.write(home.resolve("redis.conf"), lines);
            List<String> command = new ArrayList<>(List.of(redisServer.toString(), configuration.toString()));
            command.addAll(arguments);
            host.start(home, command.toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Server server = new Server(host, port);
        Deployment.until(() -> server.command("PING").equals("PONG"));
        return server;
    }

    @Override
    public Application subjects() {
        return subjects;
    }

    @Override
    public Application rivals() {
        return rivals;
    }

    /** Everything ends with the {@link Sandbox}. */
    @Override
    public void close() {}

    /** A server or Sentinel. It keeps running when it is frozen, but its whole host is unreachable. */
    private final class Server extends LocalRedis {

        final Host machine;

        Server(Host machine, int port) {
            super(URI.create("redis://" + machine.address() + ":" + port), null);
            this.machine = machine;
        }

        @Override
        public boolean isAlive() {
            return true;
        }

        @Override
        public void freeze() {
            router.vanish(machine);
        }
    }
}
