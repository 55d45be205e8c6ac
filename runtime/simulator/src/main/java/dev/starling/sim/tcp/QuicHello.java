package dev.starling.sim.tcp;

import dev.starling.core.Bytes;

/**
 * The part of a QUIC handshake that the model keeps. The real handshake is native code, so the model passes these values directly.
 *
 * @param key the sender's Ed25519 identity key
 * @param inboundStreams the number of streams that the receiver may have open
 */
public record QuicHello(Bytes key, int inboundStreams) {}
