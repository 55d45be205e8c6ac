package dev.starling.relay;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * What is said on the streams of a relay: {@code HopMessage} towards the relay and {@code StopMessage} from it, which differ in
 * numbers only ({@link RelayCodec}).
 *
 * @param kind what it is
 * @param peer whom it is about
 * @param addresses where that peer may be reached
 * @param reservation of an answer to RESERVE
 * @param limit what the relay carries at most
 * @param status of an answer; OK in others, where it says nothing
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

    /** The kinds of messages. */
    public enum Kind {
        RESERVE,
        CONNECT,
        STATUS
    }

    /** Asks a relay to be reachable by way of it. */
    public static RelayMessage reserve() {
        return new RelayMessage(
                Kind.RESERVE, Optional.empty(), List.of(), Optional.empty(), CircuitLimit.NONE, RelayStatus.OK);
    }

    /**
     * To a relay: connect me with this peer. From a relay: this peer wants to be connected.
     *
     * @param limit what the relay will carry; a client names none
     * @param addresses from where the relay has the peer; a client names none
     */
    public static RelayMessage connect(PeerId peer, CircuitLimit limit, List<Multiaddr> addresses) {
        return new RelayMessage(Kind.CONNECT, Optional.of(peer), addresses, Optional.empty(), limit, RelayStatus.OK);
    }

    /** An answer. */
    public static RelayMessage answer(RelayStatus status, CircuitLimit limit) {
        return new RelayMessage(Kind.STATUS, Optional.empty(), List.of(), Optional.empty(), limit, status);
    }

    /** A granted reservation. */
    public static RelayMessage granted(Reservation reservation, CircuitLimit limit) {
        return new RelayMessage(
                Kind.STATUS, Optional.empty(), List.of(), Optional.of(reservation), limit, RelayStatus.OK);
    }
}
