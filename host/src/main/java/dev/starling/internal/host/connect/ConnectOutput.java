package dev.starling.internal.host.connect;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import java.util.List;

/** An output of a {@link ConnectMachine}. The last one is {@link Connected}, {@link Failed} or {@link Cancelled}. */
public sealed interface ConnectOutput {
    /** Asks the swarm, which races the addresses together with those of other requests for the same peer. */
    record Dial(SwarmInput.Connect connect) implements ConnectOutput {}

    /** Looks up DNS names. */
    record Resolve(long token, List<Multiaddr> names, long timeoutNs) implements ConnectOutput {}

    /** Cancels a {@link Dial} or a {@link Resolve}. */
    record Abandon(long token) implements ConnectOutput {}

    /** Asks the protocols for the peer's addresses. The driver sends {@link ConnectInput.LookupEnded} when all have been asked. */
    record Search(PeerId peer) implements ConnectOutput {}

    /** Ends the {@link Search}. */
    record StopSearch() implements ConnectOutput {}

    /** An address was not dialed, because a remote peer may not supply it. */
    record AddressRejected() implements ConnectOutput {}

    /** The connection of {@link ConnectInput.Reached} is the result. */
    record Connected() implements ConnectOutput {}

    /** The request has failed. */
    record Failed(ConnectFailure failure) implements ConnectOutput {}

    /** Everything has been abandoned after {@link ConnectInput.Cancel}. */
    record Cancelled() implements ConnectOutput {}
}
