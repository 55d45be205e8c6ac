package dev.starling.internal.host.libp2p;

import dev.starling.identity.Identity;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.protocol.MappableSocket;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.PeerSettings;
import java.util.List;

/**
 * The parameters of a libp2p host.
 *
 * @param peerOptions the application's options
 * @param agent the agent version for identify
 * @param mappableSockets the peer's UDP sockets outside libp2p that can have a port mapping
 * @param problems the log of the peer's lasting problems
 * @param linger the peer's data that no other peer holds yet
 */
public record HostOptions(
        Identity identity,
        PeerSettings peerOptions,
        String agent,
        List<MappableSocket> mappableSockets,
        ProblemLog problems,
        Linger linger) {
    /** Creates the parameters for a peer that runs only libp2p. */
    public HostOptions(Identity identity, PeerSettings peerOptions, String agent) {
        this(identity, peerOptions, agent, List.of(), ProblemLog.silent(), Linger.detached());
    }
}
