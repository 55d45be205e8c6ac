package dev.starling.internal.libp2p.relay;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.List;
import java.util.Optional;

/**
 * A relay reservation: the relay's promise to forward connections to a peer.
 *
 * @param expiresAtS the expiry time, in seconds since 1970 on the relay's clock
 * @param addresses the relay's addresses, each ending in its peer id
 * @param voucher the reservation signed by the relay: {@code {1 relay, 2 peer, 3 expires}}. It is advisory, and is
 *     passed on without verification
 */
public record Reservation(long expiresAtS, List<Multiaddr> addresses, Optional<SignedEnvelope> voucher) {
    /** The domain separation string of a voucher's signature (circuit-v2.md, reservation vouchers). */
    public static final String VOUCHER_DOMAIN = "libp2p-relay-rsvp";

    private static final Bytes VOUCHER_TYPE = Bytes.of((byte) 3, (byte) 2);

    public Reservation {
        addresses = List.copyOf(addresses);
    }

    /** Creates a reservation that this relay grants to a peer, with a signed voucher. */
    public static Reservation granted(Identity relay, PeerId peer, long expiresAtS, List<Multiaddr> addresses) {
        Bytes payload = new ProtoWriter()
                .bytes(1, relay.peerId().bytes())
                .bytes(2, peer.bytes())
                .varint(3, expiresAtS)
                .toBytes();
        return new Reservation(
                expiresAtS, addresses, Optional.of(SignedEnvelope.seal(relay, VOUCHER_DOMAIN, VOUCHER_TYPE, payload)));
    }
}
