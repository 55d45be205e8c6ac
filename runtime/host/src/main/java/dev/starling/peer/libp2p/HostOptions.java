package dev.starling.peer.libp2p;

import dev.starling.identity.Identity;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.problems.ProblemLog;
import dev.starling.peer.protocol.DatagramDoor;
import java.util.List;

/**
 * The parameters of a libp2p host.
 *
 * @param peerOptions the application's options
 * @param agent the agent version for identify
 * @param mappableSockets the peer's UDP sockets outside libp2p that can have a port mapping
 * @param problems the log of the peer's lasting problems
 */
public record HostOptions(
        Identity identity,
        PeerOptions peerOptions,
        String agent,
        List<DatagramDoor> mappableSockets,
        ProblemLog problems) {
    /** Creates the parameters for a peer that runs only libp2p. */
    public HostOptions(Identity identity, PeerOptions peerOptions, String agent) {
        this(identity, peerOptions, agent, List.of(), ProblemLog.silent());
    }
}
