package dev.starling.internal.http.tls;

import dev.starling.internal.core.text.Texts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads certificates and a private key from a PEM file (RFC 7468), ignoring any text around the blocks. */
final class PemFile {
    private static final int BYTES_MAX = 4 << 20;
    private static final Pattern BLOCK = Pattern.compile(
            "-----BEGIN ([A-Z0-9 ]+)-----\\s((?:[A-Za-z0-9-]+: [^\\r\\n]*\\R)*)([A-Za-z0-9+/=\\s]*)-----END \\1-----");
    private static final byte[] VERSION = {0x02, 0x01, 0x00};
    /** The algorithm identifier of rsaEncryption, which has no parameters (RFC 8017 §A.1). */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
    /** The object identifier of ecPublicKey, which is followed by the curve's (RFC 5480 §2.1.1). */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private static final List<String> KEY_KINDS = List.of("RSA", "EC", "EdDSA");

    private final Path path;
    private final List<Block> blocks = new ArrayList<>();

    private record Block(String label, String headers, byte[] der) {}

    private PemFile(Path path) {
        this.path = path;
    }

    /**
     * Reads a file.
     *
     * @throws IOException with a human-readable message that names the file
     */
    static PemFile read(Path path) throws IOException {
        String text = text(path);
        PemFile file = new PemFile(path);
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            try {
                byte[] der = Base64.getMimeDecoder().decode(block.group(3));
                file.blocks.add(new Block(block.group(1), block.group(2), der));
            } catch (IllegalArgumentException e) {
                throw new IOException(path + ": its block " + block.group(1) + " is damaged; copy the file again", e);
            }
        }
        if (file.blocks.isEmpty()) {
            throw new IOException(path + " has no block -----BEGIN …-----; give a file in PEM format");
        }
        return file;
    }

    private static String text(Path path) throws IOException {
        if (!Files.exists(path)) {
            throw new IOException("there is no file " + path + "; check the path");
        }
        if (Files.isDirectory(path)) {
            throw new IOException(path + " is a folder; name the file in it");
        }
        byte[] content;
        // The path may be a pipe, such as a shell's <(…).
        try (InputStream in = Files.newInputStream(path)) {
            content = in.readNBytes(BYTES_MAX + 1);
        } catch (IOException e) {
            throw new IOException("cannot read " + path + "; check its permissions", e);
        }
        if (content.length > BYTES_MAX) {
            throw new IOException(path + " is too large for a certificate file: it has more than 4 MiB");
        }
        try {
            // The text around the blocks may have any encoding.
            return Texts.decodeLeniently(content);
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot read " + path + ": " + e.getMessage(), e);
        }
    }

    /** Returns all certificates in order. There is at least one. */
    List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        for (Block block : blocks) {
            if (block.label.endsWith("CERTIFICATE")) {
                try {
                    all.add((X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(block.der)));
                } catch (GeneralSecurityException e) {
                    throw new IOException(
                            path + ": its certificate " + (all.size() + 1) + " is damaged; copy the file again", e);
                }
            }
        }
        if (all.isEmpty()) {
            throw new IOException(
                    path + " holds no certificate, but " + labels() + "; give a file with a CERTIFICATE block");
        }
        return all;
    }

    boolean hasKey() {
        return blocks.stream().anyMatch(block -> block.label.endsWith("PRIVATE KEY"));
    }

    /** Returns the first private key. */
    PrivateKey key() throws IOException {
        for (Block block : blocks) {
            if (block.label.startsWith("ENCRYPTED") || block.headers.contains("ENCRYPTED")) {
                throw new IOException(path + ": the key is encrypted; take the password off a copy: openssl pkey -in "
                        + path.getFileName() + " -out plain.pem");
            }
            if (block.label.endsWith("PRIVATE KEY")) {
                return key(block);
            }
        }
        throw new IOException(
                path + " holds no private key, but " + labels() + "; give a file with a PRIVATE KEY block");
    }

    private PrivateKey key(Block block) throws IOException {
        byte[] der = switch (block.label) {
            case "RSA PRIVATE KEY" -> wrapped(RSA, block.der);
            case "EC PRIVATE KEY" -> wrapped(curve(block.der), block.der);
            default -> block.der;
        };
        GeneralSecurityException last = new GeneralSecurityException();
        for (String kind : KEY_KINDS) {
            try {
                return KeyFactory.getInstance(kind).generatePrivate(new PKCS8EncodedKeySpec(der));
            } catch (GeneralSecurityException another) {
                last = another;
            }
        }
        throw new IOException(
                path + ": the block " + block.label
                        + " is not an RSA, EC or EdDSA key in PKCS #8; convert a copy: openssl pkcs8 -topk8 -nocrypt -in "
                        + path.getFileName() + " -out key.pem",
                last);
    }

    /** Wraps a PKCS #1 or SEC 1 key in PKCS #8 (RFC 5958 §2). */
    private static byte[] wrapped(byte[] algorithm, byte[] key) {
        return element(0x30, joined(VERSION, joined(element(0x30, algorithm), element(0x04, key))));
    }

    /**
     * Returns the algorithm identifier for a SEC 1 key (RFC 5915 §3), as acme.sh and Caddy write it. The key consists
     * of a version, the private scalar and the curve under tag 0. Without a curve, the result is rejected later.
     */
    private static byte[] curve(byte[] sec1) {
        int at = sec1.length > 2 && sec1[1] < 0 ? 3 : 2;
        // The private scalar, of 32 to 66 bytes, follows the version.
        at += VERSION.length;
        at += at + 1 < sec1.length ? 2 + sec1[at + 1] : 0;
        return at + 1 < sec1.length && (sec1[at] & 0xff) == 0xa0 && at + 2 + sec1[at + 1] <= sec1.length
                ? joined(EC, Arrays.copyOfRange(sec1, at + 2, at + 2 + sec1[at + 1]))
                : EC;
    }

    private static byte[] joined(byte[] one, byte[] other) {
        byte[] both = Arrays.copyOf(one, one.length + other.length);
        System.arraycopy(other, 0, both, one.length, other.length);
        return both;
    }

    private static byte[] element(int tag, byte[] content) {
        int size = content.length < 0x80 ? 0 : content.length < 0x100 ? 1 : 2;
        byte[] out = new byte[2 + size + content.length];
        out[0] = (byte) tag;
        out[1] = (byte) (size == 0 ? content.length : 0x80 + size);
        for (int i = 0; i < size; i++) {
            out[2 + i] = (byte) (content.length >> (8 * (size - 1 - i)));
        }
        System.arraycopy(content, 0, out, 2 + size, content.length);
        return out;
    }

    private String labels() {
        return String.join(", ", blocks.stream().map(Block::label).distinct().toList());
    }
}
