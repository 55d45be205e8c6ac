package dev.starling.internal.spaces.sync;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.spaces.acts.Wire;

/**
 * A signed and encrypted message that reaches the members who are online, and is never stored.
 *
 * @param series random bytes, from which the message's own key is derived
 */
public record Signal(Bytes seat, Bytes key, Bytes series, Bytes sealed, Bytes signature) {
    private static final int SEALED_BYTES_MAX = 64 << 10;

    public static Signal signed(Identity author, Bytes seat, Bytes key, Bytes series, Bytes sealed) {
        return new Signal(seat, key, series, sealed, Bytes.wrap(author.sign(message(seat, key, series, sealed))));
    }

    static Signal decode(Bytes encoded) {
        ByteReader in = new ByteReader(encoded.backingArray());
        Signal signal = new Signal(Wire.id(in), Wire.id(in), Wire.id(in), Wire.bytes(in), Wire.bytes(in));
        Wire.require(signal.fits(), "a signal is too long");
        return signal;
    }

    /** Returns whether other replicas accept a signal of this size. */
    public boolean fits() {
        return sealed.length() <= SEALED_BYTES_MAX;
    }

    Bytes encoded() {
        return Wire.encode(out -> {
            Wire.write(out, seat);
            Wire.write(out, key);
            Wire.write(out, series);
            Wire.write(out, sealed);
            Wire.write(out, signature);
        });
    }

    boolean isSignedBy(Bytes device) {
        return Ed25519.verify(device.backingArray(), message(seat, key, series, sealed), signature.backingArray());
    }

    private static byte[] message(Bytes seat, Bytes key, Bytes series, Bytes sealed) {
        return Bytes.concat(Bytes.utf8("starling-space-signal:"), seat, key, series, sealed)
                .backingArray();
    }
}
