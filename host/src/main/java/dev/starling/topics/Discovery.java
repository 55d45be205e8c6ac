package dev.starling.topics;

import dev.starling.encoding.PeerId;
import java.util.function.Consumer;

/**
 * A source of peers that share an interest, such as a rendezvous point, the provider records of a DHT or the local
 * network. Add one with {@link Gossip#discovery}.
 *
 * <p>Its methods are called on the event loop of one host, so they need not be thread-safe and must not block.
 */
public interface Discovery {
    /**
     * Looks up other peers and advertises this host under a name. It is called repeatedly while the topic is joined, at
     * intervals that grow from one second to one minute.
     *
     * @param name the shared name; for a topic this is {@code floodsub:} followed by the topic's name, as in go-libp2p
     * @param found the callback for each peer that is found. Call it on the host's event loop, now or later, after
     *     adding the peer's addresses to the peer store
     */
    void discover(String name, Consumer<? super PeerId> found);

    /** Stops advertising this host under a name. */
    void leave(String name);
}
