package dev.starling.secure;

/** A fatal error in the Noise handshake or transport. */
final class NoiseFailure extends ChannelFailure {
    private static final long serialVersionUID = 1L;

    NoiseFailure(String code, String reason) {
        super(code, reason);
    }
}
