package dev.starling.topics;

import dev.starling.encoding.PeerId;
import java.util.function.Consumer;

/**
 * A way to find others who want the same: a rendezvous point, the providers that a DHT knows, the local network. On the home loop of one
 * host; must not block.
 */
public interface Discovery {
    /**
     * Looks for others once more, and sees to it that they find this host. Called again as long as too few are there.
     *
     * @param name what all have in common; for a topic {@code floodsub:} and its name, as in go-libp2p
     * @param found told of each who was found, on the home loop, now or later. Where they are reached stands in the book of peers.
     */
    void look(String name, Consumer<? super PeerId> found);

    /** This host is not to be found under that name any more. */
    void leave(String name);
}
