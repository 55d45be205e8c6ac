package dev.starling.internal.host.connect;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.Set;

/**
 * The result of a request without a connection.
 *
 * @param attempts the outcome for each address in the round that explains the failure best
 * @param answered the addresses at which a handshake began in any round
 */
public record ConnectFailure(PeerException cause, List<Attempt> attempts, Set<Multiaddr> answered) {}
