package dev.starling.path;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.encoding.ProtoReader;
import dev.starling.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A relay's response in the {@link PathTalk#WITNESS} protocol: {@code {1 repeated port, 2 address, 3 repeated
 * multiaddr}}. The request is {@code {1 peer}}, or empty.
 *
 * @param ports the UDP ports on which the relay serves STUN, at the address by which it was reached
 * @param ways the remote multiaddrs of the relay's connections with that peer, at which the peer may also be reachable
 * @param at the observed address of the requested peer, or empty if the relay carries no circuit between it and the
 *     requester
 */
public record Testimony(List<Integer> ports, Optional<IpAddress> at, List<Multiaddr> ways) {
    private static final int PORTS_MAX = 4;
    private static final int WAYS_MAX = 4;
    private static final int ID_BYTES_MAX = 64;

    public Testimony {
        ports = List.copyOf(ports);
        ways = List.copyOf(ways);
    }

    /** Encodes a request about a peer, or only about the STUN ports. */
    public static Bytes question(Optional<PeerId> about) {
        ProtoWriter out = new ProtoWriter();
        about.ifPresent(peer -> out.bytes(1, peer.bytes()));
        return out.toBytes();
    }

    /**
     * Returns the peer that a request names, if any.
     *
     * @throws IllegalArgumentException if the request is malformed
     */
    public static Optional<PeerId> about(Bytes question) {
        Optional<PeerId> about = Optional.empty();
        ProtoReader in = ProtoReader.of(question);
        while (in.next()) {
            if (in.field() == 1) {
                about = Optional.of(PeerId.of(in.bytes(ID_BYTES_MAX)));
            } else {
                in.skip();
            }
        }
        return about;
    }

    /** Encodes the response, without a length prefix. */
    public Bytes encoded() {
        ProtoWriter out = new ProtoWriter();
        ports.forEach(port -> out.number(1, port));
        at.ifPresent(address -> out.bytes(2, address.toArray()));
        ways.forEach(way -> out.bytes(3, way.bytes()));
        return out.toBytes();
    }

    /**
     * Decodes a response.
     *
     * @throws IllegalArgumentException if the response is malformed
     */
    public static Testimony of(Bytes encoded) {
        List<Integer> ports = new ArrayList<>();
        Optional<IpAddress> at = Optional.empty();
        List<Multiaddr> ways = new ArrayList<>();
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> {
                    long port = in.number();
                    if (ports.size() < PORTS_MAX && port >= 1024 && port <= 65_535) {
                        ports.add((int) port);
                    }
                }
                case 2 -> at = Optional.of(IpAddress.of(in.bytes(16).shared()));
                case 3 -> {
                    Bytes way = in.bytes(Multiaddr.BYTES_MAX);
                    if (ways.size() < WAYS_MAX) {
                        ways.add(Multiaddr.of(way));
                    }
                }
                default -> in.skip();
            }
        }
        return new Testimony(ports, at, ways);
    }
}
