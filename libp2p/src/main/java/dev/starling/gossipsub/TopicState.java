package dev.starling.gossipsub;

import java.util.LinkedHashSet;
import java.util.Set;

/** One topic that anybody around here has joined, or that was published to. */
final class TopicState {
    final String name;
    TopicRules rules = TopicRules.DEFAULT;
    /** Whether we are in it. */
    boolean joined;

    /** Neighbours who are. */
    final Set<Neighbour> subscribers = new LinkedHashSet<>(4);
    /** Those of them with whom messages are exchanged as they come; only while joined. */
    final Set<Neighbour> mesh = new LinkedHashSet<>(4);
    /** Those to whom we publish without having joined. */
    final Set<Neighbour> fanout = new LinkedHashSet<>(0);

    long fanoutUntilNs;

    TopicState(String name) {
        this.name = name;
    }

    boolean isEmpty() {
        return !joined && subscribers.isEmpty() && fanout.isEmpty();
    }

    void without(Neighbour peer) {
        subscribers.remove(peer);
        mesh.remove(peer);
        fanout.remove(peer);
    }
}
