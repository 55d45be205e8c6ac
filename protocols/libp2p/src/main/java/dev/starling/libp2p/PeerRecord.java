package dev.starling.libp2p;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.libp2p.identify.AddressFieldReader;
import java.util.ArrayList;
import java.util.List;

/**
 * A peer's self-certified list of addresses (libp2p specs, RFC 0003): {@code {1: peer id, 2: sequence number, 3: {1:
 * address}…}} in a signed envelope. The domain and payload type are those that implementations use, which differ from
 * the text of the RFC.
 *
 * @param peerId the peer that the addresses belong to
 * @param sequence a number that increases with each record of a peer; it is not comparable between peers
 * @param addresses the addresses, without a trailing peer id
 */
public record PeerRecord(PeerId peerId, long sequence, List<Multiaddr> addresses) {
    /** The domain separation string of the signature. */
    public static final String DOMAIN = "libp2p-peer-record";

    /** The maximum number of addresses read from a record. */
    public static final int ADDRESSES_MAX = 64;

    private static final Bytes PAYLOAD_TYPE = Bytes.of((byte) 3, (byte) 1);
    private static final int PEER_ID_BYTES_MAX = 128;

    public PeerRecord {
        addresses = List.copyOf(addresses);
    }

    /** Creates a record for {@code identity} and returns it in an envelope signed with that identity. */
    public static SignedEnvelope seal(Identity identity, long sequence, List<Multiaddr> addresses) {
        ProtoWriter out = new ProtoWriter().bytes(1, identity.peerId().bytes()).varint(2, sequence);
        addresses.forEach(address -> out.message(3, new ProtoWriter().bytes(1, address.bytes())));
        return SignedEnvelope.seal(identity, DOMAIN, PAYLOAD_TYPE, out.toBytes());
    }

    /**
     * Opens a record. It checks the payload type, the signature, and that the signer is the peer that the record
     * describes. Unsupported addresses and those beyond {@link #ADDRESSES_MAX} are skipped.
     *
     * @throws IllegalArgumentException if any check fails
     */
    public static PeerRecord open(SignedEnvelope envelope) {
        if (!envelope.payloadType().equals(PAYLOAD_TYPE)) {
            throw new IllegalArgumentException(
                    "the envelope does not contain a peer record; its payload type is " + envelope.payloadType());
        }
        if (!envelope.verify(DOMAIN)) {
            throw new IllegalArgumentException("the peer record's signature is invalid");
        }
        Bytes id = Bytes.EMPTY;
        long sequence = 0;
        List<Multiaddr> addresses = new ArrayList<>();
        ProtoReader in = ProtoReader.of(envelope.payload());
        while (in.next()) {
            switch (in.field()) {
                case 1 -> id = in.bytes(PEER_ID_BYTES_MAX);
                case 2 -> sequence = in.varint();
                case 3 -> address(in.message(), addresses);
                default -> in.skip();
            }
        }
        PeerId signer = envelope.key().peerId();
        if (!signer.bytes().equals(id)) {
            throw new IllegalArgumentException("the peer record of " + id + " is signed by another peer, " + signer);
        }
        return new PeerRecord(signer, sequence, addresses);
    }

    private static void address(ProtoReader in, List<Multiaddr> addresses) {
        while (in.next()) {
            if (in.field() == 1) {
                AddressFieldReader.add(in, addresses, ADDRESSES_MAX);
            }
        }
    }
}
