package dev.starling.internal.libp2p.liveness;

import java.util.List;
import java.util.Set;

/** An input of a {@link LivenessMachine}. A {@link Snapshot} precedes each other input, and serves as the tick. */
public sealed interface LivenessInput {
    /**
     * A connection.
     *
     * @param limited whether it is a circuit with a limit
     * @param heartbeats whether the peer sends something each second
     * @param receivedBytes the data that its streams have received so far
     * @param probeTimeoutNs three round trips, or a guess unless {@code measured} is true
     * @param addressGone whether its local address or NAT mapping is known to be gone
     */
    record Path(
            long id,
            Medium medium,
            boolean outbound,
            boolean open,
            boolean identified,
            boolean limited,
            boolean heartbeats,
            long receiveCount,
            long receivedBytes,
            boolean measured,
            long probeTimeoutNs,
            boolean addressGone) {}

    /**
     * The routes to the peer.
     *
     * @param relays the number of its relays that respond
     * @param limitedRelays whether one of those has limits, and is thus a public service that must be asked rarely
     * @param limitedPeer whether the peer itself is such a relay
     * @param awaited whether a relay will report the peer's return
     */
    record Routes(int relays, boolean limitedRelays, boolean limitedPeer, boolean awaited) {}

    /**
     * @param urgent whether an application is waiting for the peer
     * @param absentContacts the number of the host's contacts without a connection, which share one rate of searches
     */
    record Snapshot(List<Path> paths, Set<Need> needs, boolean urgent, Routes routes, int absentContacts)
            implements LivenessInput {}

    /** @param roundTrip whether only a response ends the suspicion, because other data may have been queued before a failure */
    record Suspect(long path, boolean roundTrip) implements LivenessInput {}

    /**
     * The result of {@link LivenessOutput.Probe}.
     *
     * @param connections the number of connections that the peer has with this host, or {@link #UNKNOWN}
     * @param lostOne whether one of the peer's connections with this host has failed
     */
    record Probed(long path, boolean answered, int connections, boolean lostOne) implements LivenessInput {
        public static final int UNKNOWN = Integer.MAX_VALUE;
    }

    /** The peer reports that one of its connections with this host has failed. */
    record PeerLostOne() implements LivenessInput {}

    /** A measurement of a {@link BacklogMeter}. */
    record Backlog(long path, long bytesPerSecond) implements LivenessInput {}

    /** The peer has sent {@link LivenessOutput.RequestAlternative}, or a circuit's connection to its relay is slow. */
    record AlternativeWanted(long path, boolean circuits) implements LivenessInput {}

    /** The result of {@link LivenessOutput.Trial}. */
    record TrialEnded(boolean won) implements LivenessInput {}

    /** A connection has won a trial of either side. */
    record Prefer(long path, Medium over) implements LivenessInput {}

    record SearchEnded() implements LivenessInput {}

    /** A dial has become likely to succeed: the local network has changed, or the peer has returned. */
    record ResetBackoff() implements LivenessInput {}
}
