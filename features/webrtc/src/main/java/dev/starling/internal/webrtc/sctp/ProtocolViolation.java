package dev.starling.internal.webrtc.sctp;

/** An input after which the association cannot continue. */
final class ProtocolViolation extends Exception {
    private static final long serialVersionUID = 1;

    ProtocolViolation(String reason) {
        super(reason, null, false, false);
    }
}
