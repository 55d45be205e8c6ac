package dev.starling.internal.sockets.quic;

import dev.starling.peer.PeerException;

/** The system properties that turn off QUIC, or only its use of the kernel's offload. */
public final class QuicSwitch {
    private static final String PROPERTY = "starling.quic";
    private static final String OFFLOAD_PROPERTY = "starling.quic.offload";

    private QuicSwitch() {}

    /** Any value other than {@code true} turns QUIC off, so that a typing error opens no port. */
    public static boolean isOn() {
        return Boolean.parseBoolean(System.getProperty(PROPERTY, "true"));
    }

    /** Returns whether new sockets may let the kernel segment and coalesce their packets. */
    static boolean isOffloadOn() {
        return Boolean.parseBoolean(System.getProperty(OFFLOAD_PROPERTY, "true"));
    }

    public static String reason() {
        return "QUIC is turned off by -D" + PROPERTY + "=" + System.getProperty(PROPERTY);
    }

    /** Throws a {@link PeerException} with {@code UNSUPPORTED} if QUIC is off. */
    public static void require() {
        if (!isOn()) {
            throw new PeerException(PeerException.Code.UNSUPPORTED, reason() + "; remove that JVM option to use it");
        }
    }
}
