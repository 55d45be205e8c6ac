package dev.starling.internal.libp2p.gossipsub;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.config.Signing;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.core.util.Precomputation;
import dev.starling.libp2p.GossipMessage;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Signs published messages and verifies received ones (pubsub/README.md, "Message Signing"). */
public final class MessageSigner {
    private static final Bytes DOMAIN = Bytes.utf8("libp2p-pubsub:");
    private static final int NUMBER_BYTES = 8;

    private final Signing signing;
    private final Identity identity;
    private final ProofVerifier verifier;
    private final Bytes self;
    private final Bytes key;
    private long seqno;

    public MessageSigner(Signing signing, Identity identity, ProofVerifier verifier) {
        this.verifier = verifier;
        this.signing = signing;
        this.identity = identity;
        self = identity.peerId().bytes();
        key = PublicKey.ed25519(identity.publicKey()).encoded();
    }

    long sequenceNumber() {
        return seqno;
    }

    void continueAfter(long used) {
        seqno = Math.max(seqno, used);
    }

    /**
     * Builds a message and signs it if the policy requires that. Sequence numbers increase with each message and follow the clock,
     * because other peers reject a number that is not above those of earlier runs.
     */
    public GossipMessage publish(String topic, Bytes data, long epochMs) {
        return prepare(topic, data, epochMs).get();
    }

    /** Like {@link #publish}, but only takes the sequence number now. */
    Precomputation<GossipMessage> prepare(String topic, Bytes data, long epochMs) {
        if (signing == Signing.STRICT_NO_SIGN) {
            return new Precomputation<>(data.length(), () -> GossipMessages.unsigned(topic, data));
        }
        seqno = Math.max(seqno + 1, epochMs * MS);
        Bytes written =
                Bytes.wrap(ByteBuffer.allocate(NUMBER_BYTES).putLong(seqno).array());
        return new Precomputation<>(data.length(), () -> sign(topic, data, written));
    }

    private GossipMessage sign(String topic, Bytes data, Bytes written) {
        Bytes signature =
                Bytes.wrap(identity.sign(signedPart(topic, data, self, written).backingArray()));
        return GossipMessages.signed(topic, data, self, written, signature, key);
    }

    private static Bytes signedPart(String topic, @Nullable Bytes data, Bytes from, Bytes seqno) {
        return GossipMessages.write(DOMAIN, topic, data, from, seqno, Bytes.EMPTY);
    }

    /**
     * Checks the presence of the signature fields against the policy, without any cryptography. Returns the violation,
     * if any.
     */
    Optional<GossipCount> policyViolation(GossipMessage message) {
        Bytes seqno = message.sequenceNumber();
        if (signing == Signing.STRICT_NO_SIGN) {
            boolean bare =
                    message.from() == null && seqno == null && message.signature() == null && message.key() == null;
            return bare ? Optional.empty() : Optional.of(GossipCount.SIGNED_THOUGH_UNWANTED);
        }
        return message.from() == null || message.signature() == null || seqno == null || seqno.length() != NUMBER_BYTES
                ? Optional.of(GossipCount.UNSIGNED)
                : Optional.empty();
    }

    /** Returns whether the message has a valid signature by its author, or true if the policy uses no signatures. It reads no mutable state. */
    public boolean verify(GossipMessage message) {
        Bytes from = message.from();
        Bytes seqno = message.sequenceNumber();
        Bytes signature = message.signature();
        if (signing == Signing.STRICT_NO_SIGN) {
            return true;
        }
        if (from == null || seqno == null || signature == null) {
            return false;
        }
        try {
            PeerId author = PeerId.of(from);
            Optional<Bytes> inline = author.inlineKey();
            Bytes includedKey = message.key();
            if (inline.isPresent() && includedKey != null && !includedKey.equals(inline.get())) {
                return false;
            }
            Bytes encoded = inline.orElse(includedKey == null ? Bytes.EMPTY : includedKey);
            PublicKey signer = PublicKey.of(encoded);
            return (inline.isPresent() || signer.peerId().equals(author))
                    && verifier.signature(signer, signedPart(message.topic(), message.data(), from, seqno), signature);
        } catch (IllegalArgumentException noKey) {
            return false;
        }
    }
}
