package dev.holdfast.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The network namespace of the {@link Sandbox}, which links its hosts to each other and to nothing else.
 *
 * <p>Faults drop packets after they have left their host, so their sender learns nothing. This JVM's own connections are not
 * forwarded, and reach every host that has not vanished.
 */
final class Router {

    /** No host has this address. Like all others, it is from the range for tests (RFC 2544). */
    static final String SERVICE = "198.18.0.1";

    private int hosts;

    Router() {
        if (ProcessHandle.current().pid() != 1 || !shell("ip address show up").isEmpty())
            throw new IllegalStateException("refusing to change a network outside a new sandbox");
        shell("ip link set lo up; echo 1 > /proc/sys/net/ipv4/ip_forward");
        nft("add table ip router; add chain ip router faults { type filter hook forward priority 0; }");
    }

    Host addHost() throws IOException {
        Process keeper = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo ready; exec sleep infinity")
                .redirectErrorStream(true)
                .start();
        String reply = keeper.inputReader(UTF_8).readLine();
        if (!"ready".equals(reply)) throw new IOException("cannot make a host: " + reply);
        String link = "host" + ++hosts;
        String gateway = "198.18." + hosts + ".1";
        Host host = new Host("198.18." + hosts + ".2", keeper.pid());
        shell("ip link add name %s type veth peer name eth0 netns %d".formatted(link, host.pid()));
        shell("ip address add %s/24 dev %s; ip link set %s up".formatted(gateway, link, link));
        host.execute(
                "ip link set lo up; ip link set eth0 up; ip address add %s/24 dev eth0; ip route add 198.18.0.0/16 via %s"
                        .formatted(host.address(), gateway));
        return host;
    }

    /** Sends new connections for {@link #SERVICE} to this host. As in Kubernetes, earlier ones stay with their host. */
    void pointServiceAt(Host host) {
        nft("add chain ip router service { type nat hook prerouting priority -100; }; flush chain ip router service;"
                + " add rule ip router service ip daddr " + SERVICE + " dnat to " + host.address());
    }

    void isolate(Host host) {
        onPacketsOf(host, "counter drop");
    }

    /**
     * Isolates a host for good. It drops its incoming packets itself: the router would forget the mapping of a SYN that it
     * drops, and send the retransmission to the new host of the service.
     */
    void vanish(Host host) {
        host.execute(
                "nft 'add table ip gone; add chain ip gone in { type filter hook input priority 0; policy drop; }'");
        nft("add rule ip router faults ip saddr " + host.address() + " drop");
    }

    /** Drops what one host sends to another, but not the other way. */
    void block(Host from, Host to) {
        nft("add rule ip router faults ip saddr " + from.address() + " ip daddr " + to.address() + " drop");
    }

    void losePackets(Host host, int percent) {
        onPacketsOf(host, "numgen random mod 100 < " + percent + " counter drop");
    }

    /** Passes only the connections that are opened from now on. */
    void forgetConnections(Host host) {
        onPacketsOf(host, "tcp flags & (syn | ack) == syn ct mark set 1");
        onPacketsOf(host, "ct mark != 1 drop");
    }

    /** Ends an isolation or a packet loss. Throws if it has hit nothing, since the run would then prove nothing. */
    void heal() {
        if (!Pattern.compile("packets [1-9]")
                .matcher(shell("nft list chain ip router faults"))
                .find()) throw new IllegalStateException("the fault dropped no packet");
        nft("flush chain ip router faults");
    }

    private static void onPacketsOf(Host host, String rule) {
        nft("add rule ip router faults ip saddr %1$s %2$s; add rule ip router faults ip daddr %1$s %2$s"
                .formatted(host.address(), rule));
    }

    private static void nft(String script) {
        Sandbox.execute(List.of("nft", script));
    }

    private static String shell(String script) {
        return Sandbox.execute(List.of("sh", "-ec", script));
    }
}
