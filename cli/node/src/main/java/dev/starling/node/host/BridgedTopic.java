package dev.starling.node.host;

import dev.starling.peer.Peer;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import dev.starling.topics.TopicMessage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** A topic that a peer has joined, and that its successor may join too. The first peer receives all messages. This class is thread-safe. */
public final class BridgedTopic {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The topic on one of the two peers. */
    public record Side(Peer peer, Topic topic) {}

    private final Side first;
    private volatile Side latest;

    public BridgedTopic(Peer peer, Topic topic) {
        first = new Side(peer, topic);
        latest = first;
    }

    /** Connects two peers of this process, and makes them forward all messages of their common topics to each other. */
    public static void connect(Peer predecessor, Peer successor) {
        predecessor.connect(successor.addresses(), Duration.ofSeconds(30));
        Gossip.on(predecessor).explicitPeer(successor.peerId(), true);
        Gossip.on(successor).explicitPeer(predecessor.peerId(), true);
    }

    /** Adds the topic of a {@linkplain #connect connected} successor. */
    public void extendTo(Peer successor, Topic topic) {
        latest = new Side(successor, topic);
    }

    /** Returns the side on which to publish, because only a side with neighbours learns whether a message has arrived. */
    public Side active() {
        return first.topic.peers().isEmpty() ? latest : first;
    }

    /** Returns whether the successor has published this message. */
    public boolean isEcho(TopicMessage message) {
        Side side = latest;
        return !side.equals(first)
                && message.from().filter(side.peer.peerId()::equals).isPresent();
    }

    /** Blocks until either side has a neighbour, and returns false after the timeout. */
    public boolean awaitNeighbour(Duration timeout) {
        for (Duration left = timeout; left.isPositive(); left = left.minus(POLL_INTERVAL)) {
            if (active().topic.awaitPeers(1, Collections.min(List.of(left, POLL_INTERVAL)))) {
                return true;
            }
        }
        return !active().topic.peers().isEmpty();
    }
}
