package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * How a peer writes {@link MessageIds#DEFAULT}. The implementations differ, and with them would gossip be in vain; all forms say the
 * same, so that one can be made of another.
 */
public enum IdForm {
    /** The author's peer id and the number, as in go-libp2p. */
    PEER_ID,
    /** The author's public key and the number, as in js-libp2p. */
    PUBLIC_KEY,
    /** The author's peer id in base58 and the number in decimal, as in rust-libp2p. */
    TEXT;

    private static final int NUMBER_BYTES = 8;
    private static final Bytes INLINE = Bytes.fromHex("0024");
    private static final Bytes ED25519 = Bytes.fromHex("08011220");
    private static final int ED25519_ID_BYTES = ED25519.length() + 32 + NUMBER_BYTES;
    /** How long peer ids are in base58, by what they begin with: Ed25519, secp256k1, hashed ones. */
    private static final String[][] TEXTS = {{"12D3KooW", "52"}, {"16Uiu2HA", "53"}, {"Qm", "46"}};

    /** The form of whoever calls itself so; they can be known by {@link #in} as well, once they have said an id. */
    public static IdForm ofAgent(String agentVersion) {
        if (agentVersion.startsWith("js-libp2p") || agentVersion.startsWith("helia")) {
            return PUBLIC_KEY;
        }
        return agentVersion.startsWith("rust-libp2p") ? TEXT : PEER_ID;
    }

    /** How a peer of this form names a message whose {@link MessageIds#DEFAULT} is given. */
    Bytes write(Bytes id, GossipMessage message) {
        Bytes from = message.from();
        Bytes number = message.number();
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
        return ByteBuffer.wrap(number.shared()).getLong();
    }

    /** The form in which this is written, as far as one can see. */
    static IdForm in(Bytes said) {
        if (said.length() > NUMBER_BYTES && said.at(0) == ED25519.at(0)) {
            return PUBLIC_KEY;
        }
        return said.length() > NUMBER_BYTES && (said.at(0) == '1' || said.at(0) == 'Q') ? TEXT : PEER_ID;
    }

    /** The same id as {@link MessageIds#DEFAULT} has it; what is none of the others stays as it is. */
    static Bytes read(Bytes said) {
        try {
            return switch (in(said)) {
                case PEER_ID -> said;
                case PUBLIC_KEY -> ofKey(said);
                case TEXT -> ofText(said.text()).orElse(said);
            };
        } catch (IllegalArgumentException noneOfThem) {
            return said;
        }
    }

    private static Bytes ofKey(Bytes said) {
        if (said.length() == ED25519_ID_BYTES && said.slice(0, ED25519.length()).equals(ED25519)) {
            return Bytes.concat(INLINE, said);
        }
        int keyBytes = said.length() - NUMBER_BYTES;
        Bytes author = PublicKey.of(said.slice(0, keyBytes)).peerId().bytes();
        return Bytes.concat(author, said.slice(keyBytes, said.length()));
    }

    private static Optional<Bytes> ofText(String said) {
        for (String[] text : TEXTS) {
            int chars = Integer.parseInt(text[1]);
            if (said.startsWith(text[0]) && said.length() > chars) {
                byte[] number = ByteBuffer.allocate(NUMBER_BYTES)
                        .putLong(Long.parseUnsignedLong(said.substring(chars)))
                        .array();
                return Optional.of(
                        Bytes.concat(PeerId.parse(said.substring(0, chars)).bytes(), Bytes.wrap(number)));
            }
        }
        return Optional.empty();
    }
}
