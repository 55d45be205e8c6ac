package dev.starling.internal.libp2p.security.handshake;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.core.crypto.ProofVerifier;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of one handshake.
 *
 * @param initiator whether this side is the client
 * @param expected the required remote peer id, or empty to accept any peer
 * @param muxers the multiplexers to offer with ALPN, in order of preference
 */
public record HandshakeSetup(
        HostCertificates certificates,
        ProofVerifier verifier,
        boolean initiator,
        Optional<PeerId> expected,
        List<String> muxers) {}
