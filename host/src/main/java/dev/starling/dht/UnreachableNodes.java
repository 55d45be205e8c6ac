package dev.starling.dht;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.serving.VerifiedAddresses;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Merges a DHT after a partition. Each part drops the other's nodes from its routing tables and then looks complete, so nothing else would
 * contact them again. This class remembers the latest nodes of the table that have failed, and dials one of them at a time. Each one
 * that responds has a few more probed. Runs on the host's event loop.
 */
final class UnreachableNodes {
    private static final int NODES_MAX = 20;
    private static final long DIAL_INTERVAL_NS = 30 * SECOND;
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(5);
    /** After a partition, each response leads to further ones. A single node that returns costs no more than this. */
    private static final int PROBES_PER_RESPONSE = 3;
    /** The time for the probes of the other nodes. */
    private static final long PROBES_NS = 7 * SECOND;
    /** The time after which a node counts as gone. Bootstrap peers are dialed for as long as they fail. */
    private static final long REMEMBERED_NS = 24 * 60 * MINUTE;
    /** The longest time between the start of a query and its failures. */
    private static final long UNNOTICED_NS = 2 * MINUTE;

    interface Listener {
        /** Sends a request to each node, which enters the routing table if it responds. */
        void probe(List<KadPeer> nodes);

        /** Called when a part of the network that may have been unreachable since the given time has responded again. */
        void onMerged(long sinceNs);
    }

    private static final class Node {
        final KadPeer peer;
        final long sinceNs;
        List<Multiaddr> verified = List.of();
        long probedNs;

        Node(KadPeer peer, long sinceNs) {
            this.peer = peer;
            this.sinceNs = sinceNs;
            probedNs = sinceNs;
        }
    }

    private final ProtocolHost host;
    private final Listener listener;
    /** The next node to dial comes first. */
    private final SequencedMap<PeerId, Node> nodes = new LinkedHashMap<>();

    private final LinkLoop.Timer dialTimer;
    private final LinkLoop.Timer probesTimer;
    private boolean dialing;
    private boolean bootstrapPeerIsNext;
    /** The nodes that have responded since the probes began. It is empty while there are no probes. */
    private final List<Node> returned = new ArrayList<>(0);

    UnreachableNodes(ProtocolHost host, Listener listener) {
        this.host = host;
        this.listener = listener;
        dialTimer = host.eventLoop().timer(this::dialNext);
        probesTimer = host.eventLoop().timer(this::onProbed);
    }

    private long nowNs() {
        return host.eventLoop().nowNs();
    }

    /** Records that a node of the routing table has not responded. */
    void onFailed(KadPeer peer) {
        if (nodes.containsKey(peer.id())) {
            return;
        }
        Node node = new Node(peer, nowNs());
        VerifiedAddresses.of(host, peer.id(), addresses -> node.verified = addresses);
        nodes.putFirst(peer.id(), node);
        if (nodes.size() > NODES_MAX) {
            nodes.values().stream()
                    .filter(one -> !host.isBootstrapPeer(one.peer.id()))
                    .min(Comparator.comparingLong(one -> one.sinceNs))
                    .ifPresentOrElse(oldest -> nodes.remove(oldest.peer.id()), nodes::pollLastEntry);
        }
        if (!dialing) {
            dialing = true;
            dialTimer.at(nowNs() + DIAL_INTERVAL_NS);
        }
    }

    void onResponded(PeerId peer) {
        Node node = nodes.remove(peer);
        if (node == null) {
            return;
        }
        if (returned.isEmpty()) {
            probesTimer.at(nowNs() + PROBES_NS);
        }
        returned.add(node);
        List<Node> next = nodes.values().stream()
                .filter(one -> nowNs() - one.probedNs >= DIAL_INTERVAL_NS / 2)
                .limit(PROBES_PER_RESPONSE)
                .toList();
        next.forEach(one -> one.probedNs = nowNs());
        host.eventLoop()
                .execute(() -> listener.probe(next.stream().map(one -> one.peer).toList()));
    }

    /** Single nodes fail and return all the time. It was a partition if a third of them has returned together. */
    private void onProbed() {
        if (2 * returned.size() >= nodes.size()) {
            returned.sort(Comparator.comparingLong(node -> node.sinceNs));
            listener.onMerged(returned.get((returned.size() - 1) / 2).sinceNs - UNNOTICED_NS);
        }
        returned.clear();
    }

    private void dialNext() {
        nodes.values().removeIf(one -> nowNs() - one.sinceNs >= REMEMBERED_NS && !host.isBootstrapPeer(one.peer.id()));
        dialing = !nodes.isEmpty();
        if (!dialing) {
            return;
        }
        dialTimer.at(nowNs() + DIAL_INTERVAL_NS);
        // A bootstrap peer is the most likely to be running, so it gets every other turn.
        bootstrapPeerIsNext = !bootstrapPeerIsNext;
        Node node = nodes.values().stream()
                .filter(one -> bootstrapPeerIsNext && host.isBootstrapPeer(one.peer.id()))
                .findFirst()
                .orElse(nodes.firstEntry().getValue());
        nodes.putLast(node.peer.id(), node);
        if (node.verified.isEmpty()) {
            listener.probe(List.of(node.peer));
            return;
        }
        host.connect(node.peer.id(), node.verified, DIAL_TIMEOUT, new ProtocolHost.ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                listener.probe(List.of(node.peer));
            }

            @Override
            public void failed(PeerException stillUnreachable) {}
        });
    }

    void stop() {
        nodes.clear();
        dialTimer.at(Env.NEVER);
        probesTimer.at(Env.NEVER);
    }
}
