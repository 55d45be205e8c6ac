package dev.starling.cli.seed;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.TextStyle;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.netcheck.AddressScope;
import dev.starling.peer.Peer;
import dev.starling.peer.bootstrap.ServiceDirectory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Formats a seed's services and addresses as text and as JSON.
 *
 * @param reflectors the STUN endpoints; may be empty
 * @param turnServer the TURN server, if enabled
 * @param files the mailbox server and the transit relay
 * @param announced the address of {@code --announce}
 * @param reachable the seed's addresses for other peers, best first
 * @param monitoring the address of the monitoring server, if enabled
 */
record SeedBanner(
        Peer peer,
        boolean relays,
        List<Endpoint> reflectors,
        Optional<TurnOptions.PreparedServer> turnServer,
        WormholeOptions.RunningServers files,
        Optional<IpAddress> announced,
        List<Endpoint> reachable,
        Optional<Endpoint> monitoring) {
    JsonLine json() {
        Endpoint bound = peer.srpEndpoint();
        JsonLine line = JsonLine.event("listening")
                .with("address", bound.ip().toString())
                .with("port", bound.port())
                .with("peerId", peer.srpId().hex())
                .with("libp2pPeerId", peer.peerId().toString())
                .with(
                        "addrs",
                        reachable.stream()
                                .map(each -> Multiaddr.of(each, "udp").toString())
                                .toList());
        if (relays) {
            line.with("relay", addresses());
        }
        if (!reflectors.isEmpty()) {
            line.with("stun", texts(announcedReflectors()));
        }
        if (!BrowserListener.addresses(peer).isEmpty()) {
            line.with("webrtc", BrowserListener.addresses(peer));
        }
        files.json(line);
        turnServer.ifPresent(ready -> ready.json(line, reflectors.getFirst().port()));
        metricsUrl().ifPresent(url -> line.with("metrics", url));
        return line;
    }

    /**
     * Returns what the seed tells {@code starling init}.
     *
     * @param withTurnUser whether every peer may have the generated TURN user
     */
    ServiceDirectory directory(boolean withTurnUser) {
        Map<String, String> users = turnServer
                .filter(any -> withTurnUser)
                .map(TurnOptions.PreparedServer::generated)
                .orElse(Map.of());
        return new ServiceDirectory(
                files.mailbox().map(Endpoint::port).orElse(0),
                files.transit().map(Endpoint::port).orElse(0),
                reflectors.isEmpty() ? 0 : reflectors.getFirst().port(),
                String.join("", users.keySet()),
                String.join("", users.values()));
    }

    /** Returns the addresses as names and values in turn. Unlike the other forms, they never include a password. */
    String[] logFields() {
        List<String> fields = new ArrayList<>(
                List.of("peer", peer.peerId().toString(), "bootstrap", String.join(",", texts(reachable))));
        if (relays) {
            fields.addAll(List.of("relay", String.join(",", addresses())));
        }
        if (!reflectors.isEmpty()) {
            fields.addAll(List.of("stun", String.join(",", texts(announcedReflectors()))));
        }
        turnServer.ifPresent(ready ->
                fields.addAll(List.of("turn", ready.url(reflectors.getFirst().port()))));
        files.mailbox().ifPresent(at -> fields.addAll(List.of("mailbox", "ws://" + at + "/v1")));
        files.transit().ifPresent(at -> fields.addAll(List.of("transit", "tcp:" + at)));
        metricsUrl().ifPresent(url -> fields.addAll(List.of("metrics", url)));
        return fields.toArray(String[]::new);
    }

    private Optional<String> metricsUrl() {
        return monitoring.map(at -> "http://" + at + "/metrics");
    }

    String text(TextStyle paint) {
        StringBuilder text = new StringBuilder()
                .append(paint.strong("seed " + peer.peerId() + " listens on " + peer.srpEndpoint()))
                .append('\n')
                .append(paint.faint(
                        "others join with  --bootstrap " + reachable.getFirst() + "  (press Ctrl-C to stop)"));
        if (relays) {
            text.append("\nto use it without flags, run once on each machine:  starling init ")
                    .append(initArgument());
            text.append("\nlibp2p relay at ").append(String.join(", ", addresses()));
        }
        if (!reflectors.isEmpty()) {
            text.append("\nanswers STUN at ").append(String.join(", ", texts(announcedReflectors())));
        }
        turnServer.ifPresent(
                ready -> text.append(ready.text(reflectors.getFirst().port())));
        BrowserListener.addresses(peer)
                .forEach(address -> text.append("\nbrowsers connect at ").append(address));
        text.append(files.text());
        metricsUrl().ifPresent(url -> text.append("\nmetrics at ").append(url));
        return text.toString();
    }

    /** Shells take the brackets of an IPv6 address for a pattern, and cmd.exe knows only double quotes. */
    private String initArgument() {
        Endpoint best = reachable.getFirst();
        return best.ip().v4() ? best.toString() : "\"" + best + "\"";
    }

    private List<String> addresses() {
        return announced
                .map(ip ->
                        AnnounceOption.listeners(peer, ip).stream().map(address -> address.withPeerId(peer.peerId())))
                .orElseGet(() -> peer.addresses().stream())
                .filter(address -> !BrowserListener.isDirect(address))
                .map(Multiaddr::toString)
                .toList();
    }

    private List<Endpoint> announcedReflectors() {
        return reflectors.stream()
                .map(bound -> new Endpoint(announced.orElse(bound.ip()), bound.port()))
                .distinct()
                .toList();
    }

    private static List<String> texts(List<Endpoint> endpoints) {
        return endpoints.stream().map(Endpoint::toString).toList();
    }

    /** The announced address, the bound one, or for a wildcard this machine's addresses of the same family, public ones first. */
    static List<Endpoint> reachable(Peer peer, Optional<IpAddress> announced, CommandEnvironment worlds) {
        Endpoint bound = peer.srpEndpoint();
        if (announced.isPresent()) {
            return List.of(new Endpoint(announced.get(), bound.port()));
        }
        if (!bound.ip().isWildcard()) {
            return List.of(bound);
        }
        List<Endpoint> found = worlds.ownAddresses().stream()
                .filter(ip -> ip.v4() == bound.ip().v4())
                .sorted(Comparator.comparing(AddressScope::of))
                .map(ip -> new Endpoint(ip, bound.port()))
                .toList();
        return found.isEmpty() ? List.of(bound) : found;
    }
}
