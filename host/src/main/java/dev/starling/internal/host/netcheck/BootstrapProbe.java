package dev.starling.internal.host.netcheck;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.host.bootstrap.BootstrapFallback;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.netcheck.StepResult.Status;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Resolves a bootstrap list, and dials its nodes over each transport separately, which shows what a firewall blocks. */
final class BootstrapProbe {
    private static final int NODES_MAX = 8;
    /** The order of the commands that fetch content. */
    static final List<String> SECURITY = List.of("tls", "noise");

    private final Waiter waiter;
    private final List<Multiaddr> configured;
    private final Set<Multiaddr> resolved = new LinkedHashSet<>();

    BootstrapProbe(Waiter waiter, List<Multiaddr> configured) {
        this.waiter = waiter;
        this.configured = configured;
        configured.stream().filter(address -> !DnsaddrMachine.isNamed(address)).forEach(resolved::add);
    }

    Finding resolve() {
        List<Multiaddr> names =
                configured.stream().filter(DnsaddrMachine::isNamed).distinct().toList();
        if (names.isEmpty()) {
            return new Finding(Status.SKIPPED, "no bootstrap address has a DNS name");
        }
        Map<Multiaddr, DnsaddrOutput.Done> answers = new ConcurrentHashMap<>();
        List<Multiaddr> early = new CopyOnWriteArrayList<>();
        try (LinkDriver links = InternalWorld.of(waiter.world()).newLinkDriver()) {
            links.hostLoop()
                    .execute(() ->
                            names.forEach(name -> links.resolve(name, early::addAll, done -> answers.put(name, done))));
            waiter.until(() -> answers.size() == names.size());
        }
        Set<Multiaddr> found = new LinkedHashSet<>(early);
        Set<String> problems = new LinkedHashSet<>();
        boolean complete = true;
        for (Multiaddr name : names) {
            DnsaddrOutput.Done answer = answers.getOrDefault(
                    name, new DnsaddrOutput.Done(List.of(), List.of(name + ": no answer in time")));
            found.addAll(answer.addresses());
            problems.addAll(answer.problems());
            complete &= !answer.addresses().isEmpty() && !answer.hasUnanswered();
        }
        resolved.addAll(found);
        if (found.isEmpty()) {
            resolved.addAll(BootstrapFallback.builtIn(configured));
            return new Finding(
                    Status.FAILED,
                    "no address was found; check the name and this machine's DNS settings, which must allow TXT queries",
                    List.copyOf(problems));
        }
        String summary = found.size() + (found.size() == 1 ? " address was found" : " addresses were found");
        return complete
                ? new Finding(Status.OK, summary)
                : new Finding(Status.WARNING, summary + ", but some lookups failed", List.copyOf(problems));
    }

    Finding dial() {
        Map<String, List<Multiaddr>> byTransport = new TreeMap<>();
        for (Multiaddr address : resolved) {
            transport(address)
                    .ifPresent(name -> byTransport
                            .computeIfAbsent(name, first -> new ArrayList<>())
                            .add(address));
        }
        if (byTransport.isEmpty()) {
            return new Finding(
                    Status.FAILED,
                    SettingHint.BOOTSTRAP.after(
                            "there is no address to dial; name a bootstrap peer by its IP address"));
        }
        List<Peer> peers = new ArrayList<>();
        Map<String, List<Dial>> dials = new LinkedHashMap<>();
        try {
            // One peer would answer the second transport's request with the first one's connection.
            byTransport.forEach((name, addresses) -> {
                peers.add(waiter.world()
                        .peer(options -> options.srp(false)
                                .security(SECURITY)
                                .listenByDefault(false)
                                .outboundOnly(true)));
                dials.put(name, start(ProtocolHost.of(peers.getLast()), addresses));
            });
            waiter.until(() -> dials.values().stream().flatMap(List::stream).allMatch(dial -> dial.outcome != null));
            return summarize(dials);
        } finally {
            peers.forEach(Peer::close);
        }
    }

    /** Returns empty for the transports that only browsers need. */
    private static Optional<String> transport(Multiaddr address) {
        if (address.has(MultiaddrProtocol.WS) || address.has(MultiaddrProtocol.WSS)) {
            return Optional.of("WebSocket");
        }
        if (address.has(MultiaddrProtocol.QUIC_V1) && !address.has(MultiaddrProtocol.WEBTRANSPORT)) {
            return Optional.of("QUIC");
        }
        return address.has(MultiaddrProtocol.TCP) ? Optional.of("TCP") : Optional.empty();
    }

    private List<Dial> start(ProtocolHost host, List<Multiaddr> addresses) {
        Map<String, List<Multiaddr>> byNode = new LinkedHashMap<>();
        addresses.forEach(address -> byNode.computeIfAbsent(
                        address.peerId().map(PeerId::toString).orElse(address.toString()), first -> new ArrayList<>())
                .add(address));
        // A dial that ends before the step does reports how far it has got.
        Duration timeout = waiter.timeout().dividedBy(2);
        List<Dial> dials = new ArrayList<>();
        byNode.entrySet().stream().limit(NODES_MAX).forEach(node -> {
            Dial dial = new Dial(node.getKey(), host);
            dials.add(dial);
            Multiaddr first = node.getValue().getFirst();
            first.peerId()
                    .ifPresentOrElse(
                            id -> host.connect(id, node.getValue(), timeout, dial),
                            () -> host.connectToAnyPeerAt(first, timeout, dial));
        });
        return dials;
    }

    private static Finding summarize(Map<String, List<Dial>> dials) {
        List<String> counts = new ArrayList<>();
        List<String> details = new ArrayList<>();
        List<String> failing = new ArrayList<>();
        for (Map.Entry<String, List<Dial>> transport : dials.entrySet()) {
            List<Dial> all = transport.getValue();
            long reached = all.stream().filter(dial -> dial.reached).count();
            if (reached == 0) {
                failing.add(transport.getKey());
            }
            counts.add(reached + " of " + all.size() + " over " + transport.getKey());
            all.forEach(dial -> details.add(transport.getKey() + " to " + dial.node + ": "
                    + (dial.outcome == null ? "no answer in time" : dial.outcome)));
        }
        String summary = "nodes reached: " + String.join(", ", counts);
        if (failing.isEmpty()) {
            return new Finding(Status.OK, summary, details);
        }
        boolean none = failing.size() == dials.size();
        String advice = dials.values().stream().flatMap(List::stream).anyMatch(dial -> dial.tlsFailed)
                ? "a TLS handshake has failed, so check this machine's clock"
                : none
                        ? "check that this network allows outbound connections to their ports"
                        : "a firewall may block " + String.join(" and ", failing);
        return new Finding(none ? Status.FAILED : Status.WARNING, summary + "; " + advice, details);
    }

    private static final class Dial implements ProtocolHost.ConnectCallback {
        final String node;
        volatile boolean reached;
        volatile boolean tlsFailed;
        volatile @Nullable String outcome;
        private final ProtocolHost host;
        private final long startNs;

        Dial(String node, ProtocolHost host) {
            this.node = node;
            this.host = host;
            startNs = host.eventLoop().nowNs();
        }

        @Override
        public void connected(HostConnection connection) {
            reached = true;
            outcome = "connected at " + connection.remoteAddress() + " in "
                    + Duration.ofNanos(host.eventLoop().nowNs() - startNs).toMillis() + " ms";
        }

        @Override
        public void failed(PeerException cause) {
            tlsFailed = Subcode.TLS_FAILED.is(cause);
            outcome = String.valueOf(cause.getMessage());
        }
    }
}
