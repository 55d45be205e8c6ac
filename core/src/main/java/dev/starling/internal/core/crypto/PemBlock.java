package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.util.io.pem.PemHeader;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * A block of a PEM file (RFC 7468).
 *
 * @param encrypted whether the label, or a header of OpenSSL's older formats (RFC 1421), marks the content as encrypted
 */
public record PemBlock(String label, boolean encrypted, Bytes der) {
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) [A-Z0-9 ]+-----");

    /**
     * Returns all blocks of a text, and ignores what surrounds them.
     *
     * @throws IllegalArgumentException if a block is damaged
     */
    public static List<PemBlock> parse(String text) {
        // Shells and configuration files indent a block, quote it, or join its lines.
        String lines = BOUNDARY.matcher(text).replaceAll("\n$0\n");
        List<PemBlock> blocks = new ArrayList<>();
        try (PemReader reader = new PemReader(new StringReader(lines))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                boolean encrypted = block.getType().startsWith("ENCRYPTED") || isEncrypted(block.getHeaders());
                blocks.add(new PemBlock(block.getType(), encrypted, Bytes.wrap(block.getContent())));
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("a PEM block in it is damaged", e);
        }
        return blocks;
    }

    private static boolean isEncrypted(List<?> headers) {
        return headers.stream()
                .anyMatch(header -> ((PemHeader) header).getValue().contains("ENCRYPTED"));
    }

    /**
     * Returns the secret key of this block in PKCS #8. It converts the older formats PKCS #1 and SEC 1, which acme.sh and Caddy write.
     *
     * @throws IllegalArgumentException if a key in one of those formats is malformed
     */
    public Bytes pkcs8() {
        return switch (label) {
            case "RSA PRIVATE KEY" -> Pkcs8.wrap(KeyAlgorithm.RSA.identifier, Der.parseBer(der.backingArray()));
            case "EC PRIVATE KEY" -> fromSec1();
            default -> der;
        };
    }

    private Bytes fromSec1() {
        try {
            ECPrivateKey key = ECPrivateKey.getInstance(Der.parseBer(der.backingArray()));
            return Pkcs8.wrap(
                    new AlgorithmIdentifier(new ASN1ObjectIdentifier(KeyAlgorithm.EC), key.getParametersObject()), key);
        } catch (IllegalStateException e) {
            throw new IllegalArgumentException("the curve of the key is malformed", e);
        }
    }

    /** Returns only the label, because the content may be secret. */
    @Override
    public String toString() {
        return label;
    }
}
