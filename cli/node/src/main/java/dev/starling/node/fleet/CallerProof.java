package dev.starling.node.fleet;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import java.util.Optional;

/** A member's statement that a temporary identity of one of its commands exchanges the fleet's state for it. */
public final class CallerProof {
    /** The member's public key and the signature. */
    public static final int BYTES = Membership.KEY_BYTES + Signed.SIGNATURE_BYTES;

    private static final String DOMAIN = "starling-fleet-caller:";

    private CallerProof() {}

    public static Bytes sign(Identity member, Bytes fleet, PeerId caller) {
        return Bytes.concat(
                member.publicKey(),
                Signed.by(member, DOMAIN, fleet, caller.bytes()).signature());
    }

    /** Returns whether the caller has the fleet key. */
    public static boolean isByFleetKey(Bytes proof, Bytes fleet, PeerId caller) {
        return verify(proof, fleet, caller)
                .equals(Optional.of(PublicKey.ed25519(fleet).peerId()));
    }

    /** Returns the peer for which the caller acts, or empty if the proof is invalid. */
    public static Optional<PeerId> verify(Bytes proof, Bytes fleet, PeerId caller) {
        try {
            PublicKey member = PublicKey.ed25519(proof.slice(0, Membership.KEY_BYTES));
            new Signed(caller.bytes(), proof.slice(Membership.KEY_BYTES, BYTES)).verify(member, DOMAIN, fleet);
            return Optional.of(member.peerId());
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }
}
