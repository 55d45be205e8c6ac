package dev.starling.topics;

import dev.starling.config.GossipConfig;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * The gossipsub router of a peer, through which it joins {@link Topic}s. This class is thread-safe, and its methods do
 * not block unless stated.
 */
public final class Gossip implements AutoCloseable {
    private final GossipService host;

    private Gossip(GossipService host) {
        this.host = host;
    }

    /**
     * Returns the peer's router, starting it with the default configuration if it is not running.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the application has its own handler for a gossipsub protocol id
     */
    public static Gossip on(Peer peer) {
        return on(peer, GossipConfig.DEFAULT);
    }

    /**
     * Returns the peer's router, starting it with the given configuration. If it is already running, {@code config} is
     * ignored.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the application has its own handler for a gossipsub protocol id
     */
    public static Gossip on(Peer peer, GossipConfig config) {
        ProtocolHost protocols = ProtocolHost.of(peer);
        Optional<GossipService> present = protocols.findProtocol(GossipService.class);
        if (present.isPresent()) {
            return new Gossip(present.get());
        }
        GossipService made = new GossipService(protocols, config);
        try {
            made.joined(protocols.add(made));
        } catch (PeerException served) {
            // The ids are already handled, either by a concurrent call or by the application.
            return new Gossip(protocols.findProtocol(GossipService.class).orElseThrow(() -> served));
        }
        made.joined(protocols.add(made.rendezvous()));
        return new Gossip(made);
    }

    /** Adds a source of topic peers, such as {@code dht.topicDiscovery()}. Connected rendezvous points are always used. */
    public void discovery(Discovery source) {
        host.discovery(source);
    }

    /**
     * Sets whether this peer dials private and loopback addresses that it learns from public peers. The default is
     * false. Peers in the local network may always supply local addresses.
     */
    public void dialPrivateAddresses(boolean value) {
        host.nearby(value);
    }

    /**
     * Joins a topic with the default options. Further calls with the same name return the same object until it is
     * closed.
     *
     * @throws PeerException with {@code TOO_LARGE} if the name is empty or too long
     */
    public Topic topic(String name) {
        return topic(name, options -> {});
    }

    /**
     * Joins a topic with the given options, which apply until it is closed. If the topic is already joined, the
     * existing object is returned and the options are ignored.
     *
     * @param options a callback that configures the topic, called once on the calling thread
     * @throws PeerException with {@code TOO_LARGE} if the name is empty or too long, or if the maximum message size
     *     exceeds what the {@link GossipConfig} allows
     */
    public Topic topic(String name, Consumer<? super TopicOptions> options) {
        TopicOptions set = new TopicOptions();
        options.accept(set);
        return host.join(name, set);
    }

    /**
     * Adds or removes an explicit peer. An explicit peer receives all messages regardless of its score, and is redialed
     * when it disconnects. Both peers must add each other.
     */
    public void explicitPeer(PeerId peer, boolean wanted) {
        host.explicit(peer, wanted);
    }

    /** Sets the application-specific part of a neighbour's score. The default is 0. */
    public void applicationScore(PeerId peer, double score) {
        host.rate(peer, score);
    }

    /**
     * Returns a snapshot of the router's counters by name. Blocks briefly while it consults the event loop, and returns
     * an empty map if that takes over 5 seconds.
     */
    public SortedMap<String, Long> counters() {
        return host.counters();
    }

    /**
     * Returns a snapshot of the neighbours' scores. Blocks briefly while it consults the event loop, and returns an
     * empty map if that takes over 5 seconds.
     */
    public Map<PeerId, Double> scores() {
        return host.scores();
    }

    /** Leaves all topics and stops gossipsub on the peer, for all of its users. It waits once for all topics, like {@link Topic#close}. */
    @Override
    public void close() {
        host.close();
    }

    /**
     * Closes like {@link #close()}, and blocks until a neighbour confirms that it has read the last published message.
     * The other neighbours then get one more second. Some other implementations cannot confirm that, so a ping that they
     * answer a second after the message counts too.
     *
     * @return false if no neighbour has confirmed within the timeout, or if nothing was published
     */
    public boolean closeAndConfirm(Duration timeout) {
        return host.closeAndConfirm(timeout);
    }
}
