package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.ProofVerifier;
import dev.starling.identity.PublicKey;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Signs published messages and verifies received ones (pubsub/README.md, "Message Signing"). */
final class Authorship {
    private static final Bytes DOMAIN = Bytes.utf8("libp2p-pubsub:");
    private static final int NUMBER_BYTES = 8;
    private static final long NS_PER_MS = 1_000_000L;

    private final Signing signing;
    private final Identity identity;
    private final ProofVerifier verifier;
    private final Bytes self;
    private final Bytes key;
    private long number;

    Authorship(Signing signing, Identity identity, ProofVerifier verifier) {
        this.verifier = verifier;
        this.signing = signing;
        this.identity = identity;
        self = identity.peerId().bytes();
        key = PublicKey.ed25519(identity.publicKey()).encoded();
    }

    /**
     * Builds a message and signs it if the policy requires that. Sequence numbers increase with each message and across
     * restarts, because other peers reject a number that is not above the earlier ones.
     */
    GossipMessage publish(String topic, Bytes data, long epochMs) {
        if (signing == Signing.STRICT_NO_SIGN) {
            return GossipMessage.unsigned(topic, data);
        }
        number = Math.max(number + 1, epochMs * NS_PER_MS);
        Bytes written =
                Bytes.wrap(ByteBuffer.allocate(NUMBER_BYTES).putLong(number).array());
        Bytes signature =
                Bytes.wrap(identity.sign(signedPart(topic, data, self, written).shared()));
        return GossipMessage.signed(topic, data, self, written, signature, key);
    }

    private static Bytes signedPart(String topic, @Nullable Bytes data, Bytes from, Bytes number) {
        return Bytes.concat(
                DOMAIN, GossipMessage.write(topic, data, from, number).toBytes());
    }

    /**
     * Checks the presence of the signature fields against the policy, without any cryptography. Returns the violation,
     * if any.
     */
    Optional<GossipCount> misfit(GossipMessage message) {
        Bytes number = message.number();
        if (signing == Signing.STRICT_NO_SIGN) {
            boolean bare =
                    message.from() == null && number == null && message.signature() == null && message.key() == null;
            return bare ? Optional.empty() : Optional.of(GossipCount.SIGNED_THOUGH_UNWANTED);
        }
        return message.from() == null
                        || message.signature() == null
                        || number == null
                        || number.length() != NUMBER_BYTES
                ? Optional.of(GossipCount.UNSIGNED)
                : Optional.empty();
    }

    /** Returns whether the message has a valid signature by its author, or true if the policy uses no signatures. */
    boolean holds(GossipMessage message) {
        Bytes from = message.from();
        Bytes number = message.number();
        Bytes signature = message.signature();
        if (signing == Signing.STRICT_NO_SIGN) {
            return true;
        }
        if (from == null || number == null || signature == null) {
            return false;
        }
        try {
            PeerId author = PeerId.of(from);
            Optional<Bytes> inline = author.inlineKey();
            Bytes said = message.key();
            if (inline.isPresent() && said != null && !said.equals(inline.get())) {
                return false;
            }
            Bytes encoded = inline.orElse(said == null ? Bytes.EMPTY : said);
            PublicKey signer = PublicKey.of(encoded);
            return (inline.isPresent() || signer.peerId().equals(author))
                    && verifier.signature(signer, signedPart(message.topic(), message.data(), from, number), signature);
        } catch (IllegalArgumentException noKey) {
            return false;
        }
    }
}
