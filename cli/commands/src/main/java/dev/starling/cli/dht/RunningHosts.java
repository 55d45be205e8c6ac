package dev.starling.cli.dht;

import dev.starling.cli.frame.Shell;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.node.host.RunningPeers;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/** Queries the hosts that this user runs on this machine, as {@code starling status} does. */
final class RunningHosts {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private RunningHosts() {}

    /** Returns the addresses of the running host with this peer id, or an empty list. */
    static List<Multiaddr> addresses(Shell shell, PeerId peer) {
        JsonMapper json = new JsonMapper();
        return RunningPeers.query(shell.environment(), null, TIMEOUT).stream()
                .flatMap(response -> response.lines().stream())
                .map(json::readTree)
                .filter(host -> host.path("peerId").asString().equals(peer.toString()))
                .flatMap(host -> host.path("addrs").valueStream())
                .map(address -> Multiaddr.parse(address.asString()))
                .toList();
    }
}
