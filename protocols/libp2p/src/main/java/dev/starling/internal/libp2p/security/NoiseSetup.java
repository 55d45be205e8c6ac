package dev.starling.internal.libp2p.security;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ProofVerifier;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of one Noise handshake.
 *
 * @param identity our identity key
 * @param staticKey the signed static key that all our handshakes share, or empty to generate one for this handshake
 * @param verifier verifies the remote peer's signature; it is shared by all connections
 * @param initiator whether we send the first message, which the dialer does
 * @param expected the required remote peer id, or empty to accept any peer
 * @param muxers the multiplexers that we offer in the handshake, in order of preference; empty to negotiate one
 *     afterwards
 * @param limits the timeout and size limits
 */
public record NoiseSetup(
        Identity identity,
        Optional<NoiseStaticKey> staticKey,
        ProofVerifier verifier,
        boolean initiator,
        Optional<PeerId> expected,
        List<String> muxers,
        NoiseLimits limits) {
    public NoiseSetup {
        muxers = List.copyOf(muxers);
    }

    /** Creates a setup with a fresh static key and without a cache of verified signatures. */
    public NoiseSetup(
            Identity identity, boolean initiator, Optional<PeerId> expected, List<String> muxers, NoiseLimits limits) {
        this(identity, Optional.empty(), ProofVerifier.EACH_TIME, initiator, expected, muxers, limits);
    }
}
