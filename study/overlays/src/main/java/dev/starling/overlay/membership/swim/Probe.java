package dev.starling.overlay.membership.swim;

/** The probe that is pending in the current protocol period. */
final class Probe {
    final int target;
    final int number;
    final long timeoutNs;
    /** Whether the target is a dead member, from which no response is expected. */
    final boolean revisit;
    /** The members to which PING_REQ was sent. */
    int[] helpers = {};

    boolean indirectSent;
    boolean acked;
    int nacks;

    Probe(int target, int number, long timeoutNs, boolean revisit) {
        this.target = target;
        this.number = number;
        this.timeoutNs = timeoutNs;
        this.revisit = revisit;
    }

    boolean acceptsResponseFrom(int from) {
        if (from == target) {
            return true;
        }
        for (int helper : helpers) {
            if (helper == from) {
                return true;
            }
        }
        return false;
    }
}
