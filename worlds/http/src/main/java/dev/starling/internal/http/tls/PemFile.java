package dev.starling.internal.http.tls;

import dev.starling.internal.core.crypto.PemBlock;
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
import java.util.List;

/** Reads certificates and a private key from a PEM file (RFC 7468), ignoring any text around the blocks. */
final class PemFile {
    private static final int BYTES_MAX = 4 << 20;
    private static final List<String> KEY_KINDS = List.of("RSA", "EC", "EdDSA");

    private final Path path;
    private final List<PemBlock> blocks;

    private PemFile(Path path, List<PemBlock> blocks) {
        this.path = path;
        this.blocks = blocks;
    }

    /**
     * Reads a file.
     *
     * @throws IOException with a human-readable message that names the file
     */
    static PemFile read(Path path) throws IOException {
        List<PemBlock> blocks;
        try {
            blocks = PemBlock.parse(text(path));
        } catch (IllegalArgumentException e) {
            throw new IOException(path + ": " + e.getMessage() + "; copy the file again", e);
        }
        if (blocks.isEmpty()) {
            throw new IOException(path + " has no block -----BEGIN …-----; give a file in PEM format");
        }
        return new PemFile(path, blocks);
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
        for (PemBlock block : blocks) {
            if (block.label().endsWith("CERTIFICATE")) {
                try {
                    all.add((X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(
                                    new ByteArrayInputStream(block.der().toArray())));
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
        return blocks.stream().anyMatch(block -> block.label().endsWith("PRIVATE KEY"));
    }

    /** Returns the first private key. */
    PrivateKey key() throws IOException {
        for (PemBlock block : blocks) {
            if (block.encrypted()) {
                throw new IOException(path + ": the key is encrypted; take the password off a copy: openssl pkey -in "
                        + path.getFileName() + " -out plain.pem");
            }
            if (block.label().endsWith("PRIVATE KEY")) {
                return key(block);
            }
        }
        throw new IOException(
                path + " holds no private key, but " + labels() + "; give a file with a PRIVATE KEY block");
    }

    private PrivateKey key(PemBlock block) throws IOException {
        Exception last = new GeneralSecurityException();
        for (String kind : KEY_KINDS) {
            try {
                return KeyFactory.getInstance(kind)
                        .generatePrivate(new PKCS8EncodedKeySpec(block.pkcs8().toArray()));
            } catch (GeneralSecurityException | IllegalArgumentException another) {
                last = another;
            }
        }
        throw new IOException(
                path + ": the block " + block.label()
                        + " is not an RSA, EC or EdDSA key in PKCS #8; convert a copy: openssl pkcs8 -topk8 -nocrypt -in "
                        + path.getFileName() + " -out key.pem",
                last);
    }

    private String labels() {
        return String.join(", ", blocks.stream().map(PemBlock::label).distinct().toList());
    }
}
