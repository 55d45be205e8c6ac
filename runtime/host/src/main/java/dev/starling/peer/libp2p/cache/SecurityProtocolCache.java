package dev.starling.peer.libp2p.cache;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * A cache of the security protocol that remote peers last used, for a few hundred peer ids and addresses. This class is
 * thread-safe.
 */
public final class SecurityProtocolCache {
    private static final int CAPACITY = 512;

    private final List<String> ours;
    private final LruCache<Object, String> known = new LruCache<>(CAPACITY);

    /** @param ours the names of the locally enabled protocols, most preferred first */
    public SecurityProtocolCache(List<String> ours) {
        this.ours = List.copyOf(ours);
    }

    public boolean several() {
        return ours.size() > 1;
    }

    /**
     * Returns the protocol to propose optimistically, or empty to negotiate. With only one local protocol, there is no
     * choice. For an unknown peer, the preferred protocol is still worth trying through a relay or in a hole punch,
     * where a round trip is expensive.
     *
     * @param holePunch whether the dial is part of a hole punch
     */
    public Optional<String> of(Multiaddr address, Optional<PeerId> peer, boolean holePunch) {
        if (!several()) {
            return Optional.of(ours.getFirst());
        }
        Optional<String> byPeer = peer.map(known::get);
        return byPeer.or(() ->
                        Optional.ofNullable(known.get(address.withoutPeerId().orElse(address))))
                .or(() -> holePunch || address.has(MultiaddrProtocol.P2P_CIRCUIT)
                        ? Optional.of(ours.getFirst())
                        : Optional.empty());
    }

    /** Removes the entries after a failed handshake, so that the next dial proposes all protocols. */
    public void forget(Multiaddr address, Optional<PeerId> peer) {
        known.remove(address.withoutPeerId().orElse(address));
        peer.ifPresent(known::remove);
    }

    /**
     * Records the protocol of a successful handshake.
     *
     * @param id the protocol id, such as {@code /tls/1.0.0}
     */
    public void put(Multiaddr address, PeerId peer, String id) {
        ours.stream().filter(name -> id.startsWith("/" + name)).findFirst().ifPresent(name -> {
            known.put(address.withoutPeerId().orElse(address), name);
            known.put(peer, name);
        });
    }
}
