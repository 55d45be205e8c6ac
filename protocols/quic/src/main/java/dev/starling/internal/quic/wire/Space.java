package dev.starling.internal.quic.wire;

import java.util.List;

/** A packet number space (RFC 9000 §12.3). Without 0-RTT, each has one encryption level and one packet type. */
public enum Space {
    INITIAL,
    HANDSHAKE,
    APPLICATION;

    public static final List<Space> ALL = List.of(values());
}
