package dev.starling.internal.libp2p.security;

import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import java.util.Optional;

/**
 * The result of a secure channel handshake.
 *
 * @param remoteKey the remote peer's authenticated identity key
 * @param remoteId the peer id derived from that key
 * @param muxer the stream multiplexer selected during the handshake, or empty if it must be negotiated inside the
 *     channel
 * @param protocol the id of the security protocol, such as {@code /noise}
 */
public record Secured(PublicKey remoteKey, PeerId remoteId, Optional<String> muxer, String protocol) {}
