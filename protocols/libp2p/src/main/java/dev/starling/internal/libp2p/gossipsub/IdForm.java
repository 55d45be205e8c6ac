package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.libp2p.GossipMessage;
import dev.starling.libp2p.MessageIds;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The format in which a peer encodes the default message id ({@link MessageIds#DEFAULT}). The implementations differ,
 * which would make gossip between them useless. All formats carry the same information, so ids can be converted.
 */
public enum IdForm {
    /** The author's peer id followed by the sequence number, as in go-libp2p. */
    PEER_ID,
    /** The author's public key followed by the sequence number, as in js-libp2p. */
    PUBLIC_KEY,
    /** The author's peer id in base58 followed by the sequence number in decimal, as in rust-libp2p. */
    TEXT;

    private static final int NUMBER_BYTES = 8;
    private static final Bytes INLINE = Bytes.fromHex("0024");
    private static final Bytes ED25519 = Bytes.fromHex("08011220");
    private static final int ED25519_ID_BYTES = ED25519.length() + 32 + NUMBER_BYTES;
    /** The prefixes and lengths of base58 peer ids: Ed25519, secp256k1 and hashed keys. */
    private static final String[][] TEXTS = {{"12D3KooW", "52"}, {"16Uiu2HA", "53"}, {"Qm", "46"}};

    /**
     * Returns the format used by the implementation with this agent version. Once a peer has sent an id, {@link #detect}
     * can detect its format as well.
     */
    public static IdForm ofAgent(String agentVersion) {
        if (agentVersion.startsWith("js-libp2p") || agentVersion.startsWith("helia")) {
            return PUBLIC_KEY;
        }
        return agentVersion.startsWith("rust-libp2p") ? TEXT : PEER_ID;
    }

    /** Converts the canonical id of a message ({@link MessageIds#DEFAULT}) to this format. */
    public Bytes write(Bytes id, GossipMessage message) {
        Bytes from = message.from();
        Bytes number = message.sequenceNumber();
        if (from == null || number == null) {
            return id;
        }
        return switch (this) {
            case PEER_ID -> id;
            case PUBLIC_KEY ->
                keyOf(from, message).map(key -> Bytes.concat(key, number)).orElse(id);
            case TEXT -> Bytes.utf8(PeerId.of(from) + Long.toUnsignedString(asLong(number)));
        };
    }

    private static Optional<Bytes> keyOf(Bytes from, GossipMessage message) {
        return PeerId.of(from).inlineKey().or(() -> Optional.ofNullable(message.key()));
    }

    private static long asLong(Bytes number) {
        return ByteBuffer.wrap(number.backingArray()).getLong();
    }

    /** Guesses the format of a received id from its first byte. */
    public static IdForm detect(Bytes wireId) {
        if (wireId.length() > NUMBER_BYTES && wireId.at(0) == ED25519.at(0)) {
            return PUBLIC_KEY;
        }
        return wireId.length() > NUMBER_BYTES && (wireId.at(0) == '1' || wireId.at(0) == 'Q') ? TEXT : PEER_ID;
    }

    /** Converts a received id to the format of {@link MessageIds#DEFAULT}. An unrecognized id is returned unchanged. */
    public static Bytes read(Bytes wireId) {
        try {
            return switch (detect(wireId)) {
                case PEER_ID -> wireId;
                case PUBLIC_KEY -> ofKey(wireId);
                case TEXT -> ofText(wireId.text()).orElse(wireId);
            };
        } catch (IllegalArgumentException unrecognized) {
            return wireId;
        }
    }

    private static Bytes ofKey(Bytes wireId) {
        if (wireId.length() == ED25519_ID_BYTES
                && wireId.slice(0, ED25519.length()).equals(ED25519)) {
            return Bytes.concat(INLINE, wireId);
        }
        int keyBytes = wireId.length() - NUMBER_BYTES;
        Bytes author = PublicKey.of(wireId.slice(0, keyBytes)).peerId().bytes();
        return Bytes.concat(author, wireId.slice(keyBytes, wireId.length()));
    }

    private static Optional<Bytes> ofText(String wireId) {
        for (String[] text : TEXTS) {
            int chars = Integer.parseInt(text[1]);
            if (wireId.startsWith(text[0]) && wireId.length() > chars) {
                byte[] number = ByteBuffer.allocate(NUMBER_BYTES)
                        .putLong(Long.parseUnsignedLong(wireId.substring(chars)))
                        .array();
                return Optional.of(
                        Bytes.concat(PeerId.parse(wireId.substring(0, chars)).bytes(), Bytes.wrap(number)));
            }
        }
        return Optional.empty();
    }
}
