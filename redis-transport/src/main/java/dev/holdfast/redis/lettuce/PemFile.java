package dev.holdfast.redis.lettuce;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A PEM file without the whitespace around its lines, which Netty's parser does not accept. */
final class PemFile {

    private final Path path;
    private final String text;

    private PemFile(Path path, String text) {
        this.path = path;
        this.text = text;
    }

    static PemFile read(Path path) {
        try {
            // ISO 8859-1 preserves every byte, whatever the encoding of the comments.
            String text = Files.readString(path, ISO_8859_1);
            return new PemFile(path, text.lines().map(String::strip).collect(joining("\n", "", "\n")));
        } catch (IOException e) {
            throw failure("cannot read " + path + ": " + e, e);
        }
    }

    InputStream open() {
        return new ByteArrayInputStream(text.getBytes(ISO_8859_1));
    }

    IllegalArgumentException invalidCertificate(Exception parserError) {
        return failure(path + " contains no valid certificate in PEM format", parserError);
    }

    IllegalArgumentException invalidKey(Exception parserError) {
        String found;
        if (text.contains("BEGIN ENCRYPTED") || text.contains(",ENCRYPTED")) found = "an encrypted key";
        else if (text.contains("BEGIN RSA PRIVATE KEY")) found = "a PKCS #1 key";
        else if (text.contains("BEGIN EC PRIVATE KEY")) found = "a SEC 1 key";
        else return failure(path + " contains no valid RSA, EC or DSA private key in PEM format", parserError);
        return failure(
                path + " contains " + found + "; convert it to unencrypted PKCS #8:"
                        + " openssl pkcs8 -topk8 -nocrypt -in OLD.key -out NEW.key",
                parserError);
    }

    /** The detail is not the cause, because a connect failure shows the message of its root cause. */
    private static IllegalArgumentException failure(String message, Exception detail) {
        IllegalArgumentException failure = new IllegalArgumentException(message);
        failure.addSuppressed(detail);
        return failure;
    }
}
