package dev.holdfast.cli.tls;

import java.util.Optional;
import java.util.regex.Pattern;

/** Explains why a TLS connection could not be opened. */
public final class TlsAdvice {

    private static final Pattern UNTRUSTED = Pattern.compile("certification path|PKIX|trustAnchors");

    private static final Pattern OTHER_HOST = Pattern.compile("No subject alternative|No name matching");

    /** Redis closes the connection right after its alert, so the client often sees only the failed write. */
    private static final Pattern CUT_OFF = Pattern.compile(
            "Broken pipe|Connection reset|fatal alert|end of stream|terminated the handshake|closed by");

    private TlsAdvice() {}

    /** {@return the likely cause and its fix; empty if the failure does not look like one of TLS} */
    public static Optional<String> of(String failure, boolean hasCertificate) {
        if (!failure.startsWith("cannot connect")) return Optional.empty();
        if (UNTRUSTED.matcher(failure).find())
            return Optional.of("The server's certificate is not trusted: pass its CA with --cacert FILE.");
        if (OTHER_HOST.matcher(failure).find())
            return Optional.of(
                    "The server's certificate has no subject alternative name (SAN) for this host: use a name"
                            + " that it lists, or reissue it. If Sentinels or cluster nodes announce IP addresses, see"
                            + " docs/operate/security.md.");
        if (!isCutOff(failure)) return Optional.empty();
        return Optional.of(
                hasCertificate
                        ? "The server probably rejects the client certificate: it must be valid, and signed by a CA in"
                                + " the server's tls-ca-cert-file."
                        : "The server probably requires a client certificate (mutual TLS): pass --cert FILE and"
                                + " --key FILE.");
    }

    /** {@return whether the server has closed the connection, as it does after a certificate that it rejects} */
    public static boolean isCutOff(String failure) {
        return CUT_OFF.matcher(failure).find();
    }

    /** {@return the failure without the transport's advice to use a TLS address} */
    public static String withoutSchemeHint(String failure) {
        return failure.replaceFirst("; a port for TLS does so[^;]*", "");
    }
}
