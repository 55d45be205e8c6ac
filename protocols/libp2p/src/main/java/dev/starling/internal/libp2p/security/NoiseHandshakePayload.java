package dev.starling.internal.libp2p.security;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@code NoiseHandshakePayload} (libp2p specs, noise, r5), which binds the handshake's static key to an identity
 * and lists the supported multiplexers. Field 3 was early data in old drafts and is skipped.
 *
 * @param identityKey the encoded identity key
 * @param identitySig the identity key's signature over the static key
 * @param muxers the {@code stream_muxers} extension; empty if it is absent or exceeds the limit
 * @param earlyFin whether the sender accepts a stream's FIN before it has confirmed the stream's protocol
 */
public record NoiseHandshakePayload(Bytes identityKey, Bytes identitySig, List<String> muxers, boolean earlyFin) {
    private static final byte[] SIGNATURE_PREFIX =
            Bytes.utf8("noise-libp2p-static-key:").toArray();

    private static final int IDENTITY_KEY = 1;
    private static final int IDENTITY_SIG = 2;
    private static final int EXTENSIONS = 4;
    private static final int STREAM_MUXERS = 2;
    /** Starling's own extension. The specification leaves the code points above 1024 for experiments. */
    private static final int EARLY_FIN = 1837;

    /** Creates our payload for a handshake with the given static key. */
    public static NoiseHandshakePayload of(Identity identity, byte[] staticKey, List<String> muxers) {
        return new NoiseHandshakePayload(
                PublicKey.ed25519(identity.publicKey()).encoded(),
                Bytes.wrap(identity.sign(signed(staticKey))),
                muxers,
                /* earlyFin= */ true);
    }

    /** Returns a copy with other multiplexers, which the signature does not cover. */
    NoiseHandshakePayload with(List<String> others) {
        return new NoiseHandshakePayload(identityKey, identitySig, others, earlyFin);
    }

    /** Returns the bytes that the identity key signs. */
    static byte[] signed(byte[] staticKey) {
        return Bytes.concat(Bytes.wrap(SIGNATURE_PREFIX), Bytes.wrap(staticKey)).backingArray();
    }

    public byte[] encoded() {
        ProtoWriter out = new ProtoWriter().bytes(IDENTITY_KEY, identityKey).bytes(IDENTITY_SIG, identitySig);
        if (!muxers.isEmpty()) {
            ProtoWriter extensions = new ProtoWriter();
            muxers.forEach(muxer -> extensions.text(STREAM_MUXERS, muxer));
            if (earlyFin) {
                extensions.varint(EARLY_FIN, 1);
            }
            out.message(EXTENSIONS, extensions);
        }
        return out.toArray();
    }

    /** Decodes a payload whose size the caller has already limited. */
    static NoiseHandshakePayload decode(byte[] payload, int muxersMax) throws NoiseException {
        Bytes key = Bytes.EMPTY;
        Bytes signature = Bytes.EMPTY;
        Extensions extensions = new Extensions();
        try {
            ProtoReader in = ProtoReader.of(payload);
            while (in.next()) {
                switch (in.field()) {
                    case IDENTITY_KEY -> key = in.bytes(payload.length);
                    case IDENTITY_SIG -> signature = in.bytes(payload.length);
                    case EXTENSIONS -> extensions.read(in.message(), muxersMax);
                    default -> in.skip();
                }
            }
        } catch (IllegalArgumentException malformed) {
            throw new NoiseException("bad-payload", String.valueOf(malformed.getMessage()));
        }
        List<String> muxers = extensions.listed > muxersMax ? List.of() : List.copyOf(extensions.muxers);
        return new NoiseHandshakePayload(key, signature, muxers, extensions.earlyFin);
    }

    /** The extensions of a payload, merged from all occurrences of their field. */
    private static final class Extensions {
        final List<String> muxers = new ArrayList<>();
        int listed;
        boolean earlyFin;

        void read(ProtoReader in, int muxersMax) {
            while (in.next()) {
                if (in.field() == STREAM_MUXERS && ++listed <= muxersMax) {
                    muxers.add(in.text(Integer.MAX_VALUE));
                }
                earlyFin |= in.field() == EARLY_FIN;
            }
        }
    }

    /** Verifies the signature over {@code staticKey}, and returns the identity key. */
    PublicKey verified(byte[] staticKey, ProofVerifier verifier) throws NoiseException {
        PublicKey key;
        try {
            key = PublicKey.of(identityKey);
        } catch (IllegalArgumentException malformed) {
            throw new NoiseException("bad-payload", String.valueOf(malformed.getMessage()));
        }
        if (!verifier.signature(key, Bytes.wrap(signed(staticKey)), identitySig)) {
            throw new NoiseException("bad-signature", key.explainVerifyFailure("the static key"));
        }
        return key;
    }
}
