package dev.starling.internal.host.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import java.util.Optional;

/**
 * A dial, and the security protocols that it proposes.
 *
 * @param number the number of the link
 * @param only a protocol that is proposed together with its first message, which saves a round trip (connections, multistream-select). That
 *     message would corrupt the negotiation of any other protocol, so for unknown peers this is empty and all protocols are proposed in turn
 * @param tlsFailure the failure because of which this dial falls back to Noise
 */
record SecurityProposal(
        long number,
        Multiaddr address,
        Optional<PeerId> expected,
        Optional<String> only,
        Optional<SwarmInput.Gone> tlsFailure) {
    SecurityProposal next(Optional<String> protocol, Optional<SwarmInput.Gone> cause) {
        return new SecurityProposal(number, address, expected, protocol, cause);
    }
}
