package dev.holdfast.rig;

import java.util.List;

/**
 * From 8.12 on, Redis starts no cluster node without TLS, unless a setting allows it. Valkey and most older versions refuse that setting.
 * The bus of the rig's nodes listens on the loopback address only.
 */
public final class ClusterBus {

    /** Matches the start of such a server's {@code --version}, in Java and in {@code grep -E}. */
    public static final String PROTECTED_VERSIONS = "^Redis .*v=(8[.](1[2-9]|[2-9][0-9])|9|[1-9][0-9]+)[.]";

    /** The arguments with which it starts. */
    public static final List<String> UNPROTECTED = List.of("--cluster-bus-port-protected-mode", "no");

    private ClusterBus() {}

    /** {@return whether a server with these arguments has a cluster bus} */
    public static boolean isUsed(List<String> settings) {
        return settings.contains("--cluster-enabled");
    }
}
