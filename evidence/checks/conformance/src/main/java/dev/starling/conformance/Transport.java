package dev.starling.conformance;

import dev.starling.peer.PeerOptions;
import dev.starling.sim.NatKind;
import dev.starling.webrtc.WebRtc;
import java.util.Locale;
import java.util.function.Function;

/** The transports of libp2p connections. */
enum Transport {
    TCP("/tcp/%d"),
    WEBSOCKET("/tcp/%d/ws"),
    QUIC("/udp/%d/quic-v1"),
    WEBRTC("/udp/%d/webrtc-direct"),
    /** A circuit through a seed, between two symmetric NATs. */
    RELAY("/tcp/%d");

    private final String suffix;

    Transport(String suffix) {
        this.suffix = suffix;
    }

    String at(String ip, int port) {
        return "/ip4/" + ip + suffix.replace("%d", String.valueOf(port));
    }

    boolean usesUdp() {
        return this == QUIC || this == WEBRTC;
    }

    /** Adds the transport if the default options lack it. */
    PeerOptions enable(PeerOptions options) {
        return this == WEBRTC ? options.protocol(WebRtc.transports(defaults -> {})) : options;
    }

    /** Returns a case whose program runs on the client's host. */
    Case test(String name, String expected, Function<PeerPair, String> program) {
        return new Case(name().toLowerCase(Locale.ROOT) + ": " + name, expected, network -> {
            Network.Host home = network.add(this == RELAY ? NatKind.SYM : NatKind.PRC);
            return home.call(world -> program.apply(new PeerPair(this, network, home, world)));
        });
    }
}
