package dev.starling.cli.seed;

import dev.starling.dht.Dht;
import dev.starling.node.monitoring.LoopQuery;
import dev.starling.node.stun.StunService;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.TransitRelay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The running services of a seed. A disabled service is empty. */
record RunningServices(
        Peer peer,
        Optional<RelayService> relay,
        Optional<Mailboxes> mailboxes,
        Optional<TransitRelay> transit,
        Optional<StunService> stun,
        Optional<Dht> dht) {
    /** Applies new settings. */
    void configure(ServiceSettings settings) {
        relay.ifPresent(server -> settings.relay().ifPresent(next -> server.configure(next.limits(), next.policy())));
        mailboxes.ifPresent(server -> settings.mailbox()
                .ifPresent(next -> server.configure(next.limits(), next.connections(), next.policy())));
        transit.ifPresent(server -> settings.transit().ifPresent(server::configure));
        stun.ifPresent(server -> settings.turn().ifPresent(turn -> server.configure(turn.limits(), turn.policy())));
    }

    /** Reads the status of the peer, which waits for the event loop of the Stream Relay Protocol. */
    LoopQuery<PeerStatus> status() {
        return LoopQuery.on(Thread::startVirtualThread, peer::status);
    }

    /** Returns the host's event loop. Call it only if a service uses the libp2p host, because it would start the host. */
    LinkLoop hostLoop() {
        return ProtocolHost.of(peer).eventLoop();
    }

    /** Returns the names of the event loops that do not answer in time. */
    List<String> stalledLoops() {
        List<Map.Entry<String, LoopQuery<?>>> probes = new ArrayList<>();
        probes.add(Map.entry("peer", status()));
        stun.ifPresent(server -> probes.add(Map.entry("stun", server.counters())));
        if (relay.isPresent() || mailboxes.isPresent() || transit.isPresent()) {
            Stream<LinkLoop> ofConnections =
                    ProtocolHost.of(peer).connections().stream().map(HostConnection::loop);
            Stream.concat(Stream.of(hostLoop()), ofConnections)
                    .distinct()
                    .forEach(loop -> probes.add(Map.entry("libp2p", LoopQuery.on(loop::execute, () -> true))));
        }
        return probes.stream()
                .filter(probe -> probe.getValue().await().isEmpty())
                .map(Map.Entry::getKey)
                .distinct()
                .toList();
    }
}
