package dev.starling.overlay.membership.swim;

/** A PING that this member has sent on behalf of another member, in response to a PING_REQ. */
final class IndirectProbe {
    final int origin;
    final int originNumber;
    final int target;
    final int number;
    /** The time at which a NACK is sent to the origin unless the target has responded. */
    long nackNs;

    final long endNs;

    IndirectProbe(int origin, int originNumber, int target, int number, long nackNs, long endNs) {
        this.origin = origin;
        this.originNumber = originNumber;
        this.target = target;
        this.number = number;
        this.nackNs = nackNs;
        this.endNs = endNs;
    }
}
