package dev.starling.topics;

import dev.starling.encoding.PeerId;
import dev.starling.gossipsub.GossipConfig;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/** gossipsub on a peer: the way to its topics. Safe to use from any thread. */
public final class Gossip implements AutoCloseable {
    private final GossipHost host;

    private Gossip(GossipHost host) {
        this.host = host;
    }

    /** With the defaults, or as it has begun on this peer before. */
    public static Gossip on(Peer peer) {
        return on(peer, GossipConfig.DEFAULT);
    }

    /**
     * With these numbers; where it has begun on this peer before, with those of that time.
     *
     * @throws PeerException with UNSUPPORTED where the application itself serves gossipsub's streams
     */
    public static Gossip on(Peer peer, GossipConfig config) {
        ProtocolHost protocols = ProtocolHost.of(peer);
        Optional<GossipHost> present = protocols.joined(GossipHost.class);
        if (present.isPresent()) {
            return new Gossip(present.get());
        }
        GossipHost made = new GossipHost(protocols, config);
        try {
            made.joined(protocols.add(made));
        } catch (PeerException served) {
            // By somebody who came at the same moment, or by the application.
            return new Gossip(protocols.joined(GossipHost.class).orElseThrow(() -> served));
        }
        RendezvousClient rendezvous = new RendezvousClient(protocols, made::teller, made::lookSoon);
        made.joined(protocols.add(rendezvous));
        made.discovery(rendezvous);
        return new Gossip(made);
    }

    /** One more way to find those who are in a topic; rendezvous points among the connected peers are asked in any case. */
    public void discovery(Discovery way) {
        host.discovery(way);
    }

    /**
     * Whether somebody on the internet may send us to addresses that are not public. Off unless set: whoever is in our own network may do
     * so in any case.
     */
    public void nearby(boolean value) {
        host.nearby(value);
    }

    /** Joins a topic, once: further calls return the same. */
    public Topic topic(String name) {
        return topic(name, options -> {});
    }

    /**
     * Joins a topic with rules of its own, which hold as long as it is joined.
     *
     * @throws PeerException with TOO_LARGE for a name that others do not take, or messages longer than the configuration has room for
     */
    public Topic topic(String name, Consumer<? super TopicOptions> options) {
        TopicOptions set = new TopicOptions();
        options.accept(set);
        return host.join(name, set);
    }

    /**
     * A peer to whom all messages go whatever its score, and who is dialed again when it is gone. Both sides have to name each other.
     */
    public void explicit(PeerId peer, boolean wanted) {
        host.explicit(peer, wanted);
    }

    /** What the application thinks of a neighbour: part of its score, 0 unless set. */
    public void rate(PeerId peer, double score) {
        host.rate(peer, score);
    }

    /** What was done and what was refused, by name. */
    public SortedMap<String, Long> counters() {
        return host.counters();
    }

    /** The scores of the neighbours. */
    public Map<PeerId, Double> scores() {
        return host.scores();
    }

    /** Leaves all topics, and speaks gossipsub no longer. */
    @Override
    public void close() {
        host.close();
    }
}
