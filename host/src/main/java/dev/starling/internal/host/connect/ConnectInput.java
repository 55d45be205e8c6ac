package dev.starling.internal.host.connect;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import java.util.List;
import java.util.Optional;

/** An input of a {@link ConnectMachine}. A token names the {@link ConnectOutput.Dial} or {@link ConnectOutput.Resolve} that it answers. */
public sealed interface ConnectInput {
    /** Starts the request, or tells it that its deadline is reached or that {@link ConnectMachine.Host} would respond differently. */
    record Tick() implements ConnectInput {}

    /** The swarm has a connection. */
    record Reached(long token) implements ConnectInput {}

    /** The swarm has no connection. */
    record Unreachable(long token, String reason, List<Attempt> attempts) implements ConnectInput {}

    /** A DNS name has further addresses. */
    record Resolved(Multiaddr name, List<Multiaddr> addresses) implements ConnectInput {}

    /**
     * All names have been looked up.
     *
     * @param unanswered whether a lookup failed without a response, so that its name may still exist
     */
    record NamesResolved(long token, List<String> problems, boolean unanswered) implements ConnectInput {}

    /** A protocol's search has found addresses, which the given remote peer may have supplied. */
    record Found(List<Multiaddr> addresses, Optional<IpAddress> source) implements ConnectInput {}

    /** A protocol has begun a lookup of the peer, which may take a while. */
    record LookupBegan() implements ConnectInput {}

    /** Such a lookup has ended, or all protocols have received {@link ConnectOutput.Search}. */
    record LookupEnded() implements ConnectInput {}

    /** The caller has lost interest, and gets no result. */
    record Cancel() implements ConnectInput {}
}
