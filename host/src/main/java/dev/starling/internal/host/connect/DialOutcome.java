package dev.starling.internal.host.connect;

import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The evidence that a failed dial gives about the remote peer, which decides whether another dial could succeed. */
public enum DialOutcome {
    /** A transport, a handshake or a relay did not respond within its own time limit. */
    SILENT,
    /** The dial did not get near the peer, as happens while the local network is down. */
    NO_ROUTE,
    /** The address was not dialed. */
    SKIPPED,
    /** The peer, its machine, its relay or a local rule has rejected the dial. */
    REJECTED;

    public static DialOutcome of(Attempt attempt) {
        return switch (CloseCode.of(attempt.code())) {
            // A circuit ends with "way-lost" if the connection to its relay has fallen silent and was replaced.
            // A relay reports "connection-failed" for a peer that has a reservation but does not respond.
            case UNFINISHED, WAY_LOST, RELAY_CONNECTION_FAILED -> SILENT;
            case UNREACHABLE, RELAY_UNREACHABLE, NO_PORT -> NO_ROUTE;
            case BACKING_OFF, UNTRIED, BLACK_HOLE, NO_TRANSPORT -> SKIPPED;
            default -> CloseCode.TIMEOUT.isAtAnyLayer(attempt.code()) ? SILENT : REJECTED;
        };
    }

    /** Returns the subcode that best explains why all these attempts have failed. */
    static Optional<Subcode> subcode(Collection<Attempt> attempts) {
        List<Subcode> found =
                attempts.stream().flatMap(attempt -> subcode(attempt).stream()).toList();
        return List.of(Subcode.NO_RESERVATION, Subcode.TLS_FAILED, Subcode.NO_RESPONSE, Subcode.CONNECTION_REFUSED)
                .stream()
                .filter(found::contains)
                .findFirst();
    }

    private static Optional<Subcode> subcode(Attempt attempt) {
        return switch (CloseCode.of(attempt.code())) {
            case RELAY_NO_RESERVATION -> Optional.of(Subcode.NO_RESERVATION);
            case TLS, CERTIFICATE_EARLY, CERTIFICATE_EXPIRED -> Optional.of(Subcode.TLS_FAILED);
            case REFUSED -> Optional.of(Subcode.CONNECTION_REFUSED);
            default -> of(attempt) == SILENT ? Optional.of(Subcode.NO_RESPONSE) : Optional.empty();
        };
    }
}
