package dev.starling.path;

import dev.starling.core.Endpoint;
import dev.starling.nat.Allocation;
import dev.starling.nat.traversal.TraversalStrategy;
import dev.starling.nat.traversal.NatProfile;

/** Builds the human-readable explanation of a failed traversal, with advice on how to fix it. */
final class Obstacle {
    private static final String ADVICE = "; forward a port on either router (--map-ports, or --announce)";

    static final String NO_UDP_HERE = "UDP is blocked between this side and the relay" + ADVICE;
    static final String NO_UDP_THERE = "UDP is blocked between the other side and the relay" + ADVICE;

    private Obstacle() {}

    /** Explains a failure in which both sides have UDP but found no path. */
    static String between(Outlook.View own, PathMessage.Facts theirs) {
        String sides = "this side is " + side(own.seen(), own.facing()).text() + ", the other "
                + side(theirs.seen(), theirs.facing()).text();
        if (own.seen().ip().equals(theirs.seen().ip())) {
            return sides + ": the shared NAT does not support hairpinning; within one local network, use --mdns";
        }
        boolean hopeless = TraversalStrategy.of(own.facing(), theirs.facing()) == TraversalStrategy.RELAY;
        return sides + (hopeless ? ": neither port can be predicted" : ": no datagram has got through so far") + ADVICE;
    }

    static Side side(Endpoint seen, NatProfile facing) {
        return new Side(seen.ip(), kind(facing));
    }

    private static String kind(NatProfile facing) {
        if (!facing.nat().mapping().isHard()) {
            return "a router with one port for all destinations";
        }
        return switch (facing.allocation().orElse(null)) {
            case null -> "a symmetric NAT";
            case Allocation.Preserved unused -> "a symmetric NAT";
            case Allocation.Sequential unused -> "a symmetric NAT with sequential ports";
            case Allocation.Block unused -> "a symmetric NAT with a block of ports";
            case Allocation.Random unused -> "a symmetric NAT with random ports";
        };
    }
}
