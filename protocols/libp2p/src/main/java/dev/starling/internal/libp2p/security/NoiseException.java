package dev.starling.internal.libp2p.security;

import dev.starling.internal.libp2p.security.handshake.SecureChannelException;

/** A fatal error in the Noise handshake or transport. */
public final class NoiseException extends SecureChannelException {
    private static final long serialVersionUID = 1L;

    NoiseException(String code, String reason) {
        super(code, reason);
    }
}
