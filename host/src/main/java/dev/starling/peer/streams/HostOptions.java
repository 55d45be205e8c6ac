package dev.starling.peer.streams;

import dev.starling.identity.Identity;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.protocol.DatagramDoor;
import java.util.List;

/**
 * What a host is made from.
 *
 * @param set what its user has set
 * @param agent the agent version of identify
 * @param doors what the peer listens to beside streams
 */
public record HostOptions(Identity identity, PeerOptions set, String agent, List<DatagramDoor> doors) {
    /** Of a peer that speaks nothing else. */
    public HostOptions(Identity identity, PeerOptions set, String agent) {
        this(identity, set, agent, List.of());
    }
}
