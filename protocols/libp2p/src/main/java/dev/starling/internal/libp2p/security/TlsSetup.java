package dev.starling.internal.libp2p.security;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of one TLS handshake.
 *
 * @param certificates our certificates, which contain our identity key; they are created once and shared by all
 *     connections
 * @param verifier verifies remote certificates; it is also shared
 * @param initiator whether we are the TLS client, which the dialer is
 * @param expected the required remote peer id, or empty to accept any peer
 * @param muxers the multiplexers that we offer in the handshake, in order of preference; empty to negotiate one
 *     afterwards
 * @param limits the size and record limits
 */
public record TlsSetup(
        HostCertificates certificates,
        ProofVerifier verifier,
        boolean initiator,
        Optional<PeerId> expected,
        List<String> muxers,
        TlsLimits limits) {
    public TlsSetup {
        muxers = List.copyOf(muxers);
    }

    public HandshakeSetup handshake() {
        return new HandshakeSetup(certificates, verifier, initiator, expected, muxers);
    }
}
