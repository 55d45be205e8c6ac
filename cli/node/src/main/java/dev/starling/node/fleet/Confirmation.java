package dev.starling.node.fleet;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A member's signed statement that it has stored and applied removals.
 *
 * @param removals the first eight bytes of each removed peer id's hash
 */
record Confirmation(PublicKey signer, Set<Long> removals, Signed signed) {
    /** A member's set of removals only grows. */
    static final Comparator<Confirmation> OLDEST_FIRST = Comparator.comparingInt(
                    (Confirmation one) -> one.removals.size())
            .thenComparing(one -> one.signed.signature());

    private static final String DOMAIN = "starling-fleet-confirmation:";

    /** This limit keeps one member from making the state too large for the others to exchange. */
    private static final int PAYLOAD_BYTES_MAX = 10 << 10;

    static Confirmation sign(Identity member, Bytes fleet, List<PeerId> removed) {
        ProtoWriter out = new ProtoWriter().bytes(1, member.publicKey());
        removed.forEach(id -> out.fixed64(2, fingerprint(id)));
        return of(Signed.by(member, DOMAIN, fleet, out.toBytes()));
    }

    /** Decodes a confirmation without verifying it. */
    static Confirmation of(Signed signed) {
        if (signed.payload().length() > PAYLOAD_BYTES_MAX) {
            throw new IllegalArgumentException("a confirmation is too large");
        }
        Bytes key = Bytes.EMPTY;
        Set<Long> removals = new HashSet<>();
        for (ProtoReader in = ProtoReader.of(signed.payload()); in.next(); ) {
            switch (in.field()) {
                case 1 -> key = in.bytes(Membership.KEY_BYTES);
                case 2 -> removals.add(in.fixed64());
                default -> in.skip();
            }
        }
        return new Confirmation(PublicKey.ed25519(key), removals, signed);
    }

    static long fingerprint(PeerId id) {
        return ByteBuffer.wrap(Hashes.sha256(id.bytes().toArray())).getLong();
    }

    void verify(Bytes fleet) {
        signed.verify(signer, DOMAIN, fleet);
    }
}
