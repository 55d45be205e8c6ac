package dev.starling.internal.libp2p.gossipsub;

import java.util.LinkedHashSet;
import java.util.Set;

/** The state of a topic that this host or a neighbour has joined, or that this host has published to. */
final class TopicState {
    final String name;
    TopicRules rules = TopicRules.DEFAULT;
    /** Whether this host has joined the topic. */
    boolean joined;

    /** The neighbours that have subscribed to the topic. */
    final Set<GossipPeer> subscribers = new LinkedHashSet<>(4);
    /** The subscribers with which we exchange full messages. The set is empty unless the topic is joined. */
    final Set<GossipPeer> mesh = new LinkedHashSet<>(4);
    /** The peers to which we publish while the topic is not joined. */
    final Set<GossipPeer> fanout = new LinkedHashSet<>(0);

    long fanoutUntilNs;

    TopicState(String name) {
        this.name = name;
    }

    boolean isEmpty() {
        return !joined && subscribers.isEmpty() && fanout.isEmpty();
    }

    void removePeer(GossipPeer peer) {
        subscribers.remove(peer);
        mesh.remove(peer);
        fanout.remove(peer);
    }
}
