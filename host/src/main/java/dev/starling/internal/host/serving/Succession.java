package dev.starling.internal.host.serving;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Pairs a peer whose id now leads to another process with its successor, a peer in the same process that others can still reach. Transfers
 * and IPFS on the successor serve the predecessor's content. In topics, the two partners forward each other's messages, but do not count
 * as neighbours, because a message that only the partner has is not delivered. This class is thread-safe.
 */
public final class Succession implements HostProtocol {
    private final Peer partner;
    private final boolean partnerIsSuccessor;
    private final Set<String> partnerTopics = ConcurrentHashMap.newKeySet();

    private Succession(Peer partner, boolean partnerIsSuccessor) {
        this.partner = partner;
        this.partnerIsSuccessor = partnerIsSuccessor;
    }

    /** Pairs two peers. Call this before the successor starts any service. */
    public static void link(Peer predecessor, Peer successor) {
        ProtocolHost.of(successor).add(new Succession(predecessor, /* partnerIsSuccessor= */ false));
        ProtocolHost.of(predecessor).add(new Succession(successor, /* partnerIsSuccessor= */ true));
    }

    public static Optional<ProtocolHost> successorOf(ProtocolHost host) {
        return of(host).filter(link -> link.partnerIsSuccessor).map(link -> ProtocolHost.of(link.partner));
    }

    public static Optional<Peer> predecessorOf(ProtocolHost host) {
        return of(host).filter(link -> !link.partnerIsSuccessor).map(link -> link.partner);
    }

    public static boolean isPartner(ProtocolHost host, PeerId peer) {
        return of(host).filter(link -> link.partner.peerId().equals(peer)).isPresent();
    }

    /** Records that the host's partner has joined or left a topic. */
    public static void setPartnerIn(ProtocolHost host, String topic, boolean present) {
        Set<String> topics = of(host).orElseThrow().partnerTopics;
        if (present) {
            topics.add(topic);
        } else {
            topics.remove(topic);
        }
    }

    /** Returns the host's partner if it is in this topic. */
    public static Optional<PeerId> partnerIn(ProtocolHost host, String topic) {
        return of(host).filter(link -> link.partnerTopics.contains(topic)).map(link -> link.partner.peerId());
    }

    private static Optional<Succession> of(ProtocolHost host) {
        return host.findProtocol(Succession.class);
    }
}
