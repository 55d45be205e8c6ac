package dev.starling.secure;

import dev.starling.secure.handshake.SecureChannelException;

/** A fatal error in the Noise handshake or transport. */
final class NoiseException extends SecureChannelException {
    private static final long serialVersionUID = 1L;

    NoiseException(String code, String reason) {
        super(code, reason);
    }
}
