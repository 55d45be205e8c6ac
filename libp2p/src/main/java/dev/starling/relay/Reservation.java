package dev.starling.relay;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.encoding.ProtoWriter;
import dev.starling.identity.Identity;
import dev.starling.identity.SignedEnvelope;
import java.util.List;
import java.util.Optional;

/**
 * A relay's word that it carries connections to somebody.
 *
 * @param expiresAtS when it ends, in seconds since 1970 by the relay's clock
 * @param addresses the relay's own, with its peer id at their end
 * @param voucher the same, signed by the relay: {@code {1 relay, 2 peer, 3 expires}}; advisory, so it is handed on unread
 */
public record Reservation(long expiresAtS, List<Multiaddr> addresses, Optional<SignedEnvelope> voucher) {
    /** What the signature of a voucher is for (circuit-v2.md, reservation vouchers). */
    public static final String VOUCHER_DOMAIN = "libp2p-relay-rsvp";

    private static final Bytes VOUCHER_TYPE = Bytes.of((byte) 3, (byte) 2);

    public Reservation {
        addresses = List.copyOf(addresses);
    }

    /** One that this relay grants to a peer. */
    public static Reservation granted(Identity relay, PeerId peer, long expiresAtS, List<Multiaddr> addresses) {
        Bytes payload = new ProtoWriter()
                .bytes(1, relay.peerId().bytes())
                .bytes(2, peer.bytes())
                .number(3, expiresAtS)
                .toBytes();
        return new Reservation(
                expiresAtS, addresses, Optional.of(SignedEnvelope.seal(relay, VOUCHER_DOMAIN, VOUCHER_TYPE, payload)));
    }
}
