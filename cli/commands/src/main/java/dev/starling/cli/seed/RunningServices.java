package dev.starling.cli.seed;

import dev.starling.node.monitoring.LoopQuery;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.seed.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Reconfigures and probes the services of a running seed. */
record RunningServices(Seed seed) {
    /** Applies new settings. */
    void configure(ServiceSettings settings) {
        seed.relay()
                .ifPresent(
                        server -> settings.relay().ifPresent(next -> server.configure(next.limits(), next.policy())));
        seed.mailboxes()
                .ifPresent(server -> settings.mailbox()
                        .ifPresent(next -> server.configure(next.limits(), next.connections(), next.policy())));
        seed.transit().ifPresent(server -> settings.transit().ifPresent(server::configure));
        seed.stun()
                .ifPresent(server -> settings.turn().ifPresent(turn -> server.configure(turn.limits(), turn.policy())));
        settings.turn()
                .map(ServiceSettings.Turn::accounts)
                .ifPresent(accounts -> seed.replaceTurnUsers(accounts.passwords(), accounts.secret()));
    }

    /** Reads the status of the peer, which waits for the event loop of the Stream Relay Protocol. */
    LoopQuery<PeerStatus> status() {
        return LoopQuery.on(Thread::startVirtualThread, seed.peer()::status);
    }

    Optional<LoopQuery<SortedMap<String, Long>>> stunCounters() {
        return seed.stun().map(server -> LoopQuery.of(server::readCounters));
    }

    /** Returns the host's event loop. Call it only if a service uses the libp2p host, because it would start the host. */
    LinkLoop hostLoop() {
        return ProtocolHost.of(seed.peer()).eventLoop();
    }

    /** Returns the names of the event loops that do not answer in time. */
    List<String> stalledLoops() {
        List<Map.Entry<String, LoopQuery<?>>> probes = new ArrayList<>();
        probes.add(Map.entry("peer", status()));
        stunCounters().ifPresent(query -> probes.add(Map.entry("stun", query)));
        if (seed.relay().isPresent()
                || seed.mailboxes().isPresent()
                || seed.transit().isPresent()) {
            Stream<LinkLoop> ofConnections =
                    ProtocolHost.of(seed.peer()).connections().stream().map(HostConnection::loop);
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
