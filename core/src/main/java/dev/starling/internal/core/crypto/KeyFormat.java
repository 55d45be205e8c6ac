package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.text.Texts;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The file formats for the secret key of an {@link Identity}. {@link #decode} detects the format from the content, and
 * its exception messages never contain key material. All methods are thread-safe and do no I/O.
 */
public enum KeyFormat {
    /**
     * Starling's own text format, used in state folders. A comment line is followed by two lines:
     *
     * <pre>
     *   secret 4f…  (64 hexadecimal digits: the Ed25519 seed)
     *   public 81…  (the public key, which must match the seed)
     * </pre>
     */
    IDENTITY {
        @Override
        public byte[] encode(Identity identity) {
            String text =
                    "# The secret key of a Starling peer. Who has it is that peer: keep a copy, show it to nobody.\n"
                            + "secret " + identity.seed().hex() + "\npublic "
                            + identity.publicKey().hex() + "\n";
            return text.getBytes(StandardCharsets.US_ASCII);
        }
    },

    /** PKCS #8 (RFC 5958, RFC 8410 §7) in PEM encoding (RFC 7468 §10), as OpenSSL reads and writes it. */
    PEM {
        @Override
        public byte[] encode(Identity identity) {
            String der =
                    Base64.getEncoder().encodeToString(Pkcs8.encode(identity).backingArray());
            return ("-----BEGIN PRIVATE KEY-----\n" + der + "\n-----END PRIVATE KEY-----\n")
                    .getBytes(StandardCharsets.US_ASCII);
        }
    },

    /** The libp2p {@code PrivateKey} message (peer-ids, "Keys") in base64, as in Kubo's configuration. */
    PROTOBUF {
        @Override
        public byte[] encode(Identity identity) {
            String text = Base64.getEncoder()
                    .encodeToString(PrivateKeyProtobuf.encode(identity).backingArray());
            return (text + "\n").getBytes(StandardCharsets.US_ASCII);
        }
    },

    /**
     * The libp2p {@code PrivateKey} message in binary, as go-libp2p, js-libp2p and rust-libp2p store it.
     * {@link #decode} also accepts it in hexadecimal.
     */
    PROTOBUF_RAW {
        @Override
        public byte[] encode(Identity identity) {
            return PrivateKeyProtobuf.encode(identity).toArray();
        }
    };

    /** Returns the content of a key file in this format. The secret key is not encrypted. */
    public abstract byte[] encode(Identity identity);

    /**
     * Reads an identity from the content of a key file in any of these formats.
     *
     * @throws IllegalArgumentException if the content is not a valid Ed25519 secret key; the message describes what was
     *     found instead
     */
    public static Identity decode(byte[] content) {
        if (Pkcs8.isBinary(content)) {
            return Pkcs8.decode(Bytes.of(content));
        }
        // The protobuf tag is the backspace character, with which no text starts.
        return content.length > 0 && content[0] == PrivateKeyProtobuf.TYPE_TAG
                ? PrivateKeyProtobuf.decode(Bytes.of(content))
                : KeyTextParser.decode(Texts.decodeLeniently(content));
    }
}
