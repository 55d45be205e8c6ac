package dev.starling.peer.libp2p;

import dev.starling.swarm.SwarmOutput.Unreachable.Attempt;

/** The evidence that a failed dial gives about the remote peer, which decides whether another dial could succeed. */
enum DialOutcome {
    /** A transport, a handshake or a relay did not respond within its own time limit. */
    SILENT,
    /** The dial did not get near the peer, as happens while the local network is down. */
    NO_ROUTE,
    /** The address was not dialed. */
    SKIPPED,
    /** The peer, its machine, its relay or a local rule has rejected the dial. */
    REJECTED;

    static DialOutcome of(Attempt attempt) {
        return switch (attempt.code()) {
            // A circuit ends with "way-lost" if the connection to its relay has fallen silent and was replaced.
            // A relay reports "connection-failed" for a peer that has a reservation but does not respond.
            case "unfinished", "way-lost", "relay-connection-failed" -> SILENT;
            case "unreachable", "relay-unreachable", "no-port" -> NO_ROUTE;
            case "backing-off", "untried", "black-hole", "no-transport" -> SKIPPED;
            default -> attempt.code().endsWith("timeout") ? SILENT : REJECTED;
        };
    }
}
