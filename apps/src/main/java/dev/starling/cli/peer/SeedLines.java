package dev.starling.cli.peer;

import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Paint;
import dev.starling.cli.frame.Worlds;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import java.util.List;
import java.util.Optional;

/**
 * Where a seed does what for others, for people and for programs.
 *
 * @param reflectors the sockets that answer STUN; empty for none
 * @param lending what lends addresses
 * @param files what helps those who send files
 */
record SeedLines(
        Peer peer,
        boolean relays,
        List<Endpoint> reflectors,
        Optional<TurnOptions.Ready> lending,
        WormholeOptions.Serving files,
        Worlds worlds) {
    JsonLine json() {
        Endpoint bound = peer.localEndpoint();
        JsonLine line = JsonLine.event("listening")
                .with("address", bound.ip().toString())
                .with("port", bound.port())
                .with("peerId", peer.id().hex())
                .with(
                        "addrs",
                        reachable().stream()
                                .map(each -> Multiaddr.of(each, "udp").toString())
                                .toList());
        if (relays) {
            line.with("relay", addresses());
        }
        if (!reflectors.isEmpty()) {
            line.with("stun", texts(reflectors));
        }
        files.json(line);
        lending.ifPresent(ready -> ready.json(line, reflectors.getFirst().port()));
        return line;
    }

    String text(Paint paint) {
        StringBuilder text = new StringBuilder()
                .append(paint.strong("seed " + peer.label() + " listens on " + peer.localEndpoint()))
                .append('\n')
                .append(paint.faint("others begin with  --bootstrap " + String.join(",", texts(reachable()))
                        + "  (Ctrl-C ends the seed)"));
        if (relays) {
            text.append("\nrelays for libp2p hosts that are started with  --bootstrap ")
                    .append(String.join(" --bootstrap ", addresses()));
        }
        if (!reflectors.isEmpty()) {
            text.append("\nanswers STUN at ").append(String.join(", ", texts(reflectors)));
        }
        lending.ifPresent(ready -> text.append(ready.text(reflectors.getFirst().port())));
        return text.append(files.text()).toString();
    }

    private List<String> addresses() {
        return peer.addresses().stream().map(Multiaddr::toString).toList();
    }

    private static List<String> texts(List<Endpoint> endpoints) {
        return endpoints.stream().map(Endpoint::toString).toList();
    }

    /** What others can use in place of a wildcard: this machine's addresses of the same family. */
    private List<Endpoint> reachable() {
        return reachable(peer, worlds);
    }

    /** The first of these. */
    static Endpoint shown(Peer peer, Worlds worlds) {
        return reachable(peer, worlds).getFirst();
    }

    private static List<Endpoint> reachable(Peer peer, Worlds worlds) {
        Endpoint bound = peer.localEndpoint();
        if (!bound.ip().isAny()) {
            return List.of(bound);
        }
        List<Endpoint> found = worlds.ownAddresses().stream()
                .filter(ip -> ip.v4() == bound.ip().v4())
                .map(ip -> new Endpoint(ip, bound.port()))
                .toList();
        return found.isEmpty() ? List.of(bound) : found;
    }
}
