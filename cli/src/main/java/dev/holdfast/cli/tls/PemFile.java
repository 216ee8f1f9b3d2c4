package dev.holdfast.cli.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The certificates and the private key in a PEM file (RFC 7468). Throws {@link IllegalArgumentException} with a message for the user. */
final class PemFile {

    private static final int MAX_BYTES = 4 << 20;

    /** The body of a traditional encrypted key has a header with dashes. */
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----((?:[^-]++|-(?!----))*+)");

    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_ZERO = {0x02, 0x01, 0x00};

    private final Path path;
    private final boolean isPipe;
    private final List<MatchResult> blocks;

    /** Reads the file once, so that it may be a pipe. */
    PemFile(Path path) {
        this.path = path;
        this.isPipe = !Files.isRegularFile(path);
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) throw new IllegalArgumentException(path + " is larger than 4 MiB");
            String text = new String(bytes, StandardCharsets.UTF_8);
            blocks = BLOCK.matcher(text).results().toList();
            if (blocks.isEmpty() && text.contains("\0"))
                throw new IllegalArgumentException(path + " is not UTF-8 text: save it as UTF-8, in PEM format");
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot read " + path + ": " + e.getClass().getSimpleName(), e);
        }
    }

    /** The file as it is now. A pipe keeps its content, since a second read would block or find nothing. */
    PemFile reread() {
        if (isPipe) return this;
        if (!Files.isRegularFile(path)) throw new IllegalArgumentException(path + " is missing, or not a regular file");
        return new PemFile(path);
    }

    /** At least one, in the order of the file. */
    List<Certificate> certificates() {
        List<Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (MatchResult block : blocks)
                if (block.group(1).endsWith("CERTIFICATE"))
                    certificates.add(factory.generateCertificate(new ByteArrayInputStream(bytes(block))));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(path + " contains a damaged certificate", e);
        }
        if (certificates.isEmpty())
            throw new IllegalArgumentException(path + " contains no PEM certificate (-----BEGIN CERTIFICATE-----)");
        return certificates;
    }

    /** The private key that belongs to this public key: in PKCS #8, or as OpenSSL's traditional RSA or EC key. */
    PrivateKey key(PublicKey publicKey) {
        MatchResult block = blocks.stream()
                .filter(each -> each.group(1).endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        path + " contains no PEM private key; pass the certificate's key with --key"));
        if (block.group(1).startsWith("ENCRYPTED") || block.group(2).contains("ENCRYPTED"))
            throw new IllegalArgumentException(
                    "the private key in " + path + " is encrypted; decrypt it with openssl pkey");
        String mismatch = "the private key in " + path + " is damaged, or does not belong to the certificate";
        try {
            byte[] encoded = block.group(1).equals("PRIVATE KEY") ? bytes(block) : pkcs8(bytes(block), publicKey);
            PrivateKey key =
                    KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            if (isPair(key, publicKey)) return key;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(mismatch, e);
        }
        throw new IllegalArgumentException(mismatch);
    }

    private static byte[] bytes(MatchResult block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    private static boolean isPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        String algorithm = SIGNATURES.get(publicKey.getAlgorithm());
        if (algorithm == null) return true;
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(VERSION_ZERO);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(VERSION_ZERO);
        return signature.verify(signed);
    }

    /** PKCS #8 (RFC 5208) is a traditional key behind the algorithm identifier, which is the first field of the public key. */
    private static byte[] pkcs8(byte[] traditional, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int start = contentOf(info, 0);
        byte[] algorithm = Arrays.copyOfRange(info, start, contentOf(info, start) + info[start + 1]);
        return der(SEQUENCE, VERSION_ZERO, algorithm, der(OCTET_STRING, traditional));
    }

    /** Skips the tag and the length of the DER value at this index. */
    private static int contentOf(byte[] der, int index) {
        return index + 2 + (der[index + 1] < 0 ? der[index + 1] & 0x7f : 0);
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0x7f) out.write(length > 0xff ? 0x82 : 0x81);
        if (length > 0xff) out.write(length >> 8);
        out.write(length);
        for (byte[] part : parts) out.writeBytes(part);
        return out.toByteArray();
    }
}
