package dev.starling.internal.nat.holepunch;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A relay's response in the {@link PathSignallingStream#WITNESS} protocol: {@code {1 repeated port, 2 address, 3 repeated
 * multiaddr}}. The request is {@code {1 peer}}, or empty.
 *
 * @param ports the UDP ports on which the relay serves STUN, at the address by which it was reached
 * @param addresses the remote multiaddrs of the relay's connections with that peer, at which the peer may also be reachable
 * @param observedIp the observed address of the requested peer, or empty if the relay carries no circuit between it and the
 *     requester
 */
public record ObservedAddressReply(List<Integer> ports, Optional<IpAddress> observedIp, List<Multiaddr> addresses) {
    private static final int PORTS_MAX = 4;
    private static final int ADDRESSES_MAX = 4;
    private static final int ID_BYTES_MAX = 64;

    public ObservedAddressReply {
        ports = List.copyOf(ports);
        addresses = List.copyOf(addresses);
    }

    /** Encodes a request about a peer, or only about the STUN ports. */
    public static Bytes encodeRequest(Optional<PeerId> subject) {
        ProtoWriter out = new ProtoWriter();
        subject.ifPresent(peer -> out.bytes(1, peer.bytes()));
        return out.toBytes();
    }

    /**
     * Returns the peer that a request names, if any.
     *
     * @throws IllegalArgumentException if the request is malformed
     */
    public static Optional<PeerId> requestedPeer(Bytes request) {
        Optional<PeerId> subject = Optional.empty();
        ProtoReader in = ProtoReader.of(request);
        while (in.next()) {
            if (in.field() == 1) {
                subject = Optional.of(PeerId.of(in.bytes(ID_BYTES_MAX)));
            } else {
                in.skip();
            }
        }
        return subject;
    }

    /** Encodes the response, without a length prefix. */
    public Bytes encoded() {
        ProtoWriter out = new ProtoWriter();
        ports.forEach(port -> out.varint(1, port));
        observedIp.ifPresent(address -> out.bytes(2, address.toArray()));
        addresses.forEach(multiaddr -> out.bytes(3, multiaddr.bytes()));
        return out.toBytes();
    }

    /**
     * Decodes a response.
     *
     * @throws IllegalArgumentException if the response is malformed
     */
    public static ObservedAddressReply of(Bytes encoded) {
        List<Integer> ports = new ArrayList<>();
        Optional<IpAddress> observedIp = Optional.empty();
        List<Multiaddr> addresses = new ArrayList<>();
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> {
                    long port = in.varint();
                    if (ports.size() < PORTS_MAX && port >= 1024 && port <= 65_535) {
                        ports.add((int) port);
                    }
                }
                case 2 -> observedIp = Optional.of(IpAddress.of(in.bytes(16).backingArray()));
                case 3 -> {
                    Bytes multiaddr = in.bytes(Multiaddr.BYTES_MAX);
                    if (addresses.size() < ADDRESSES_MAX) {
                        addresses.add(Multiaddr.of(multiaddr));
                    }
                }
                default -> in.skip();
            }
        }
        return new ObservedAddressReply(ports, observedIp, addresses);
    }
}
