package dev.starling.internal.nat.holepunch;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.traversal.NatProfile;
import dev.starling.internal.nat.traversal.TraversalStrategy;

/** Builds the human-readable explanation of a failed traversal, with advice on how to fix it. */
final class TraversalDiagnosis {
    private static final String ADVICE = SettingHint.MAP_PORTS.after("; forward a port on either router");

    static final String NO_UDP_HERE = "UDP is blocked between this side and the relay" + ADVICE;
    static final String NO_UDP_THERE = "UDP is blocked between the other side and the relay" + ADVICE;

    private TraversalDiagnosis() {}

    /** Explains a failure in which both sides have UDP but found no path. */
    static String between(NatSampler.Result own, PathMessage.NatInfo remote) {
        String sides = "this side is " + side(own.observed(), own.profile()).text() + ", the other "
                + side(remote.observed(), remote.profile()).text();
        if (own.observed().ip().equals(remote.observed().ip())) {
            return sides + ": the shared NAT does not support hairpinning; "
                    + SettingHint.MDNS.after("within one local network, use mDNS");
        }
        boolean hopeless = TraversalStrategy.of(own.profile(), remote.profile()) == TraversalStrategy.RELAY;
        return sides + (hopeless ? ": neither port can be predicted" : ": no datagram has got through so far") + ADVICE;
    }

    static NatDescription side(Endpoint observed, NatProfile profile) {
        return new NatDescription(observed.ip(), kind(profile));
    }

    private static String kind(NatProfile profile) {
        if (!profile.nat().mapping().isHard()) {
            return "a router with one port for all destinations";
        }
        return switch (profile.allocation().orElse(null)) {
            case null -> "a symmetric NAT";
            case Allocation.Preserved unused -> "a symmetric NAT";
            case Allocation.Sequential unused -> "a symmetric NAT with sequential ports";
            case Allocation.Block unused -> "a symmetric NAT with a block of ports";
            case Allocation.Random unused -> "a symmetric NAT with random ports";
        };
    }
}
