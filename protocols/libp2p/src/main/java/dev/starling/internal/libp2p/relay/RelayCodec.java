package dev.starling.internal.libp2p.relay;

import static dev.starling.internal.libp2p.relay.RelayMessage.Kind.CONNECT;
import static dev.starling.internal.libp2p.relay.RelayMessage.Kind.RESERVE;
import static dev.starling.internal.libp2p.relay.RelayMessage.Kind.STATUS;

import dev.starling.config.CircuitLimit;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The two encodings of a {@link RelayMessage}.
 *
 * <pre>
 *   HopMessage   {1 type (0 RESERVE, 1 CONNECT, 2 STATUS), 2 peer, 3 reservation, 4 limit, 5 status}
 *   StopMessage  {1 type (0 CONNECT, 1 STATUS), 2 peer, 3 limit, 4 status}
 *   Peer {1 id, 2 addresses…}   Reservation {1 expires, 2 addresses…, 3 voucher}   Limit {1 seconds, 2 bytes}
 * </pre>
 */
public enum RelayCodec {
    /** The hop protocol, between a client and the relay. */
    HOP("/libp2p/circuit/relay/0.2.0/hop", List.of(RESERVE, CONNECT, STATUS), 3, 4, 5),
    /** The stop protocol, between the relay and the target of a circuit. */
    STOP("/libp2p/circuit/relay/0.2.0/stop", List.of(CONNECT, STATUS), 0, 3, 4);

    /** The maximum message size that other implementations accept, in bytes. */
    public static final int MESSAGE_BYTES_MAX = 4096;

    private static final int ADDRESSES_MAX = 32;
    private static final int PEER_ID_BYTES_MAX = 128;

    private final String protocol;

    @SuppressWarnings("ImmutableEnumChecker") // The list comes from List.of.
    private final List<RelayMessage.Kind> kinds;

    private final int reservationField;
    private final int limitField;
    private final int statusField;

    RelayCodec(String protocol, List<RelayMessage.Kind> kinds, int reservation, int limit, int status) {
        this.protocol = protocol;
        this.kinds = kinds;
        reservationField = reservation;
        limitField = limit;
        statusField = status;
    }

    /** Returns the protocol id. */
    public String protocol() {
        return protocol;
    }

    /** Encodes a message, without a length prefix. */
    public Bytes encode(RelayMessage message) {
        ProtoWriter out = new ProtoWriter().varint(1, kinds.indexOf(message.kind()));
        message.peer().ifPresent(peer -> {
            ProtoWriter about = new ProtoWriter().bytes(1, peer.bytes());
            message.addresses().forEach(address -> about.bytes(2, address.bytes()));
            out.message(2, about);
        });
        if (reservationField > 0) {
            message.reservation().ifPresent(reservation -> out.message(reservationField, reservation(reservation)));
        }
        CircuitLimit limit = message.limit();
        if (limit.limited()) {
            out.message(limitField, new ProtoWriter().varint(1, limit.seconds()).varint(2, limit.bytes()));
        }
        if (message.kind() == STATUS) {
            out.varint(statusField, message.status().number());
        }
        return out.toBytes();
    }

    private static ProtoWriter reservation(Reservation reservation) {
        ProtoWriter out = new ProtoWriter().varint(1, reservation.expiresAtS());
        reservation.addresses().forEach(address -> out.bytes(2, address.bytes()));
        reservation.voucher().ifPresent(voucher -> out.bytes(3, voucher.encoded()));
        return out;
    }

    /**
     * Decodes a message.
     *
     * @throws IllegalArgumentException if the bytes are not a valid message of this protocol
     */
    public RelayMessage decode(Bytes encoded) {
        RelayMessage.@Nullable Kind kind = null;
        Optional<PeerId> peer = Optional.empty();
        List<Multiaddr> addresses = new ArrayList<>();
        Optional<Reservation> reservation = Optional.empty();
        CircuitLimit limit = CircuitLimit.NONE;
        RelayStatus status = RelayStatus.UNKNOWN;
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            int field = in.field();
            if (field == 1) {
                kind = kind(in.varint());
            } else if (field == 2) {
                peer = peer(in.message(), addresses);
            } else if (field == reservationField) {
                reservation = Optional.of(reservation(in.message()));
            } else if (field == limitField) {
                limit = limit(in.message());
            } else if (field == statusField) {
                status = RelayStatus.of(in.varint());
            }
        }
        if (kind == null) {
            throw new IllegalArgumentException("the relay message has no type");
        }
        if (kind == CONNECT && peer.isEmpty()) {
            throw new IllegalArgumentException("the CONNECT message names no peer");
        }
        return new RelayMessage(kind, peer, addresses, reservation, limit, kind == STATUS ? status : RelayStatus.OK);
    }

    private RelayMessage.Kind kind(long number) {
        if (number < 0 || number >= kinds.size()) {
            throw new IllegalArgumentException("unknown message type " + number + " in " + protocol);
        }
        return kinds.get((int) number);
    }

    private static Optional<PeerId> peer(ProtoReader in, List<Multiaddr> addresses) {
        Optional<PeerId> id = Optional.empty();
        while (in.next()) {
            switch (in.field()) {
                case 1 -> id = Optional.of(PeerId.of(in.bytes(PEER_ID_BYTES_MAX)));
                case 2 -> address(in.bytes(MESSAGE_BYTES_MAX), addresses);
                default -> in.skip();
            }
        }
        return id;
    }

    private static Reservation reservation(ProtoReader in) {
        long expires = 0;
        List<Multiaddr> addresses = new ArrayList<>();
        Optional<SignedEnvelope> voucher = Optional.empty();
        while (in.next()) {
            switch (in.field()) {
                case 1 -> expires = Math.max(0, in.varint());
                case 2 -> address(in.bytes(MESSAGE_BYTES_MAX), addresses);
                case 3 -> voucher = voucher(in.bytes(MESSAGE_BYTES_MAX));
                default -> in.skip();
            }
        }
        return new Reservation(expires, addresses, voucher);
    }

    /** Decodes and adds an address. An unsupported one is skipped, because it could not be advertised. */
    private static void address(Bytes binary, List<Multiaddr> addresses) {
        if (addresses.size() < ADDRESSES_MAX && !binary.isEmpty() && binary.length() <= Multiaddr.BYTES_MAX) {
            try {
                addresses.add(Multiaddr.of(binary));
            } catch (IllegalArgumentException unknown) {
                // The other addresses are still usable.
            }
        }
    }

    /** Decodes a voucher. Vouchers are advisory, so a malformed one is treated as absent. */
    private static Optional<SignedEnvelope> voucher(Bytes encoded) {
        try {
            return Optional.of(SignedEnvelope.of(encoded));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static CircuitLimit limit(ProtoReader in) {
        long seconds = 0;
        long bytes = 0;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> seconds = in.varint();
                case 2 -> bytes = in.varint();
                default -> in.skip();
            }
        }
        // A limit of 2^63 or more is treated as no limit.
        return new CircuitLimit(Math.max(0, seconds), Math.max(0, bytes));
    }
}
