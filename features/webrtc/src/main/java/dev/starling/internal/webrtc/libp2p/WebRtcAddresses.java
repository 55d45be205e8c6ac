package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.Multihash;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and writes the multiaddrs of both WebRTC transports. */
final class WebRtcAddresses {
    /** The last component of a relayed address at which a peer accepts {@code /webrtc}. */
    static final Multiaddr SIGNALLED = Multiaddr.parse("/webrtc");

    private static final Multiaddr DIRECT = Multiaddr.parse("/webrtc-direct");

    private WebRtcAddresses() {}

    private static List<Multiaddr.Component> location(Multiaddr address) {
        return address.withoutPeerId().orElse(address).components();
    }

    /** Returns whether the address is {@code /ip4|ip6/…/udp/…/webrtc-direct} with any number of certhashes. */
    static boolean isDirect(Multiaddr address) {
        List<Multiaddr.Component> parts = location(address);
        return parts.size() >= 3
                && address.endpoint().isPresent()
                && parts.get(1).protocol() == MultiaddrProtocol.UDP
                && parts.get(2).protocol() == MultiaddrProtocol.WEBRTC_DIRECT
                && parts.stream().skip(3).allMatch(part -> part.protocol() == MultiaddrProtocol.CERTHASH);
    }

    /** Returns the SHA-256 certhashes of an address. Noise's prologue is defined only for those. */
    static List<Fingerprint> fingerprints(Multiaddr address) {
        return address.components().stream()
                .filter(part -> part.protocol() == MultiaddrProtocol.CERTHASH)
                .map(part -> Multihash.of(part.value()))
                .filter(hash ->
                        hash.code() == Multihash.SHA2_256 && hash.digest().length() == 32)
                .map(hash -> new Fingerprint(Fingerprint.SHA_256, hash.digest()))
                .toList();
    }

    static Multiaddr direct(Endpoint endpoint, @Nullable Fingerprint certificate) {
        Multiaddr address = Multiaddr.of(endpoint, "udp").encapsulate(DIRECT);
        if (certificate == null) {
            return address;
        }
        Bytes hash = Multihash.sha2_256(certificate.digest()).bytes();
        return address.encapsulate(Multiaddr.of(List.of(new Multiaddr.Component(MultiaddrProtocol.CERTHASH, hash))));
    }

    /** Returns the address of one end of a signalled connection. It cannot be dialed. */
    static Multiaddr signalled(Endpoint endpoint) {
        return Multiaddr.of(endpoint, "udp").encapsulate(SIGNALLED);
    }

    /** Returns the relayed address in {@code …/p2p-circuit/webrtc/p2p/ID}, or empty for any other address. */
    static Optional<Multiaddr> circuit(Multiaddr address) {
        List<Multiaddr.Component> parts = location(address);
        int last = parts.size() - 1;
        if (last < 1
                || parts.get(last).protocol() != MultiaddrProtocol.WEBRTC
                || parts.get(last - 1).protocol() != MultiaddrProtocol.P2P_CIRCUIT) {
            return Optional.empty();
        }
        Multiaddr relayed = Multiaddr.of(parts.subList(0, last));
        return Optional.of(address.peerId().map(relayed::withPeerId).orElse(relayed));
    }
}
