package dev.starling.path;

import dev.starling.core.Endpoint;
import dev.starling.nat.Allocation;
import dev.starling.nat.traversal.Approach;
import dev.starling.nat.traversal.Facing;

/** Why no way was found, and what helps, in words for people. */
final class Obstacle {
    private static final String ADVICE = "; a port that either router forwards helps (--map-ports, or --announce)";

    static final String NO_UDP_HERE = "no UDP passes between this side and the relay" + ADVICE;
    static final String NO_UDP_THERE = "no UDP passes between the other side and the relay" + ADVICE;

    private Obstacle() {}

    /** Both have UDP, and did not find each other. */
    static String between(Outlook.View own, PathMessage.Facts theirs) {
        String sides = "this side is " + side(own.seen(), own.facing()).text() + ", the other "
                + side(theirs.seen(), theirs.facing()).text();
        if (own.seen().ip().equals(theirs.seen().ip())) {
            return sides + ": it does not pass on what comes from inside; in one local network --mdns helps";
        }
        boolean hopeless = Approach.of(own.facing(), theirs.facing()) == Approach.RELAY;
        return sides + (hopeless ? ": no port can be foreseen" : ": no datagram has got through so far") + ADVICE;
    }

    static Side side(Endpoint seen, Facing facing) {
        return new Side(seen.ip(), kind(facing));
    }

    private static String kind(Facing facing) {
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
