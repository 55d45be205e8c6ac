package dev.starling.internal.spaces.acts;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.wire.ByteReader;
import java.util.Optional;

/**
 * A signed change of a space's members or keys. It names its space only through the acts that it depends on.
 *
 * @param seat the author's seat, unless the signer is the recovery key or a guest
 * @param admin the act with the author's {@code ADMIN} grant, if this act uses that
 * @param encoded the signature, followed by the signed content
 */
public record Act(Bytes id, Optional<Bytes> seat, Optional<Bytes> admin, Body body, Bytes encoded) {
    /** The limit for an encoded act. */
    public static final int BYTES_MAX = 4 << 20;

    private static final int SIGNATURE_BYTES = 64;
    private static final Bytes DOMAIN = Bytes.utf8("starling-space-act:");

    public static Act signed(Identity signer, Optional<Bytes> seat, Optional<Bytes> admin, Body body) {
        Bytes content = contentOf(seat, admin, body);
        Wire.require(SIGNATURE_BYTES + content.length() <= BYTES_MAX, "an act is too long for other replicas");
        Bytes id = idOf(content);
        return new Act(id, seat, admin, body, Bytes.concat(Bytes.wrap(signer.sign(message(id))), content));
    }

    /** Returns an act that has no author's seat. */
    public static Act signed(Identity signer, Body body) {
        return signed(signer, Optional.empty(), Optional.empty(), body);
    }

    /** Returns the act with which a device takes a seat. */
    public static Act join(Identity device, Bytes invitation, Identity invitationKey, int attempt) {
        byte[] proof = invitationKey.sign(Body.Join.challenge(invitation, device.publicKey(), attempt));
        return signed(device, new Body.Join(invitation, device.publicKey(), attempt, Bytes.wrap(proof)));
    }

    /**
     * Decodes an act without verifying it.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Act decode(Bytes encoded) {
        Wire.require(encoded.length() > SIGNATURE_BYTES && encoded.length() <= BYTES_MAX, "an act has a wrong length");
        Bytes content = encoded.slice(SIGNATURE_BYTES, encoded.length());
        ByteReader in = new ByteReader(content.backingArray());
        Act act = new Act(idOf(content), Wire.optionalId(in), Wire.optionalId(in), BodyCodec.read(in), encoded);
        Wire.require(!in.hasMore(), "an act continues after its end");
        return act;
    }

    boolean isSignedBy(Bytes publicKey) {
        return Ed25519.verify(
                publicKey.backingArray(),
                message(id),
                encoded.slice(0, SIGNATURE_BYTES).backingArray());
    }

    /** Returns the id that an act would have. */
    public static Bytes idOf(Optional<Bytes> seat, Optional<Bytes> admin, Body body) {
        return idOf(contentOf(seat, admin, body));
    }

    private static Bytes idOf(Bytes content) {
        return Bytes.wrap(Hashes.sha256(DOMAIN.backingArray(), content.backingArray()));
    }

    private static Bytes contentOf(Optional<Bytes> seat, Optional<Bytes> admin, Body body) {
        return Wire.encode(out -> {
            Wire.write(out, seat);
            Wire.write(out, admin);
            BodyCodec.write(out, body);
        });
    }

    private static byte[] message(Bytes id) {
        return Bytes.concat(DOMAIN, id).backingArray();
    }
}
