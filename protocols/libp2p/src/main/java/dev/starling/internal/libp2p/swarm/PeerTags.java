package dev.starling.internal.libp2p.swarm;

import dev.starling.encoding.PeerId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The application's tags for peers, connected or not. Tags determine a connection's priority and protect it from
 * eviction. If the table is full, new tags are rejected.
 */
final class PeerTags {
    private record Tag(int value, boolean protect) {}

    private final int max;
    private final Map<PeerId, Map<String, Tag>> tags = new LinkedHashMap<>();

    PeerTags(int max) {
        this.max = max;
    }

    /**
     * Sets or removes a tag.
     *
     * @return false if there is no room for another peer, or for another tag of this peer
     */
    boolean tag(PeerId peer, String name, int value, boolean protect) {
        Map<String, Tag> ofPeer = tags.get(peer);
        if (value == 0 && !protect) {
            if (ofPeer != null) {
                ofPeer.remove(name);
                if (ofPeer.isEmpty()) {
                    tags.remove(peer);
                }
            }
            return true;
        }
        if (ofPeer == null) {
            if (tags.size() >= max) {
                return false;
            }
            ofPeer = new LinkedHashMap<>();
            tags.put(peer, ofPeer);
        }
        if (ofPeer.size() >= max && !ofPeer.containsKey(name)) {
            return false;
        }
        ofPeer.put(name, new Tag(value, protect));
        return true;
    }

    boolean isProtected(PeerId peer) {
        Map<String, Tag> ofPeer = tags.get(peer);
        return ofPeer != null && ofPeer.values().stream().anyMatch(Tag::protect);
    }

    boolean isValued(PeerId peer) {
        return value(peer) > 0 || isProtected(peer);
    }

    long value(PeerId peer) {
        Map<String, Tag> ofPeer = tags.get(peer);
        return ofPeer == null
                ? 0
                : ofPeer.values().stream().mapToLong(Tag::value).sum();
    }

    int size() {
        return tags.size();
    }
}
