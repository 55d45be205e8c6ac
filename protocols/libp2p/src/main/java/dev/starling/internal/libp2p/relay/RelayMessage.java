package dev.starling.internal.libp2p.relay;

import dev.starling.config.CircuitLimit;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * A circuit relay message. It represents both {@code HopMessage}, exchanged with the relay, and {@code StopMessage},
 * exchanged with the target. They differ only in their numbering ({@link RelayCodec}).
 *
 * @param kind the message type
 * @param peer the peer at the other end of the circuit
 * @param addresses that peer's addresses
 * @param reservation the reservation in a response to RESERVE
 * @param limit the limits of the circuit
 * @param status the status of a response; in requests it is OK and has no meaning
 */
public record RelayMessage(
        Kind kind,
        Optional<PeerId> peer,
        List<Multiaddr> addresses,
        Optional<Reservation> reservation,
        CircuitLimit limit,
        RelayStatus status) {
    public RelayMessage {
        addresses = List.copyOf(addresses);
    }

    /** The message types. */
    public enum Kind {
        RESERVE,
        CONNECT,
        STATUS
    }

    /** Returns a request for a reservation. */
    public static RelayMessage reserve() {
        return new RelayMessage(
                Kind.RESERVE, Optional.empty(), List.of(), Optional.empty(), CircuitLimit.NONE, RelayStatus.OK);
    }

    /**
     * Returns a CONNECT. In the hop protocol, {@code peer} is the target; in the stop protocol, it is the initiator.
     *
     * @param limit the limits of the circuit, which only the relay sets
     * @param addresses the initiator's address as the relay observes it; a client passes an empty list
     */
    public static RelayMessage connect(PeerId peer, CircuitLimit limit, List<Multiaddr> addresses) {
        return new RelayMessage(Kind.CONNECT, Optional.of(peer), addresses, Optional.empty(), limit, RelayStatus.OK);
    }

    /** Returns a STATUS response. */
    public static RelayMessage answer(RelayStatus status, CircuitLimit limit) {
        return new RelayMessage(Kind.STATUS, Optional.empty(), List.of(), Optional.empty(), limit, status);
    }

    /** Returns a response that grants a reservation. */
    public static RelayMessage granted(Reservation reservation, CircuitLimit limit) {
        return new RelayMessage(
                Kind.STATUS, Optional.empty(), List.of(), Optional.of(reservation), limit, RelayStatus.OK);
    }
}
