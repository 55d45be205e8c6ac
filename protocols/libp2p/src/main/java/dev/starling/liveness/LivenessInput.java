package dev.starling.liveness;

import java.util.List;
import java.util.Set;

/** An input of a {@link LivenessMachine}. A {@link Survey} precedes each other input, and serves as the tick. */
public sealed interface LivenessInput {
    /**
     * A connection.
     *
     * @param limited whether it is a circuit with a limit
     * @param heartbeats whether the peer sends something each second
     * @param receivedBytes the data that its streams have received so far
     * @param probeTimeoutNs three round trips, or a guess unless {@code measured} is true
     * @param drainedNs the time by which even a slow uplink has sent the last probe. It is {@code Env.NEVER} before the probe has been
     *     written, and for a peer that cannot confirm a failure
     */
    record Path(
            long id,
            boolean open,
            boolean limited,
            boolean heartbeats,
            long receiveCount,
            long receivedBytes,
            boolean measured,
            long probeTimeoutNs,
            long drainedNs) {}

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
    record Survey(List<Path> paths, Set<Need> needs, boolean urgent, Routes routes, int absentContacts)
            implements LivenessInput {}

    /** @param roundTrip whether only a response ends the suspicion, because other data may have been queued before a failure */
    record Suspect(long path, boolean roundTrip) implements LivenessInput {}

    /** The result of {@link LivenessOutput.Probe}. */
    record Probed(long path, boolean answered) implements LivenessInput {}

    /** The result of {@link LivenessOutput.Confirm}. */
    record Confirmed(long path, boolean answered) implements LivenessInput {}

    record SearchEnded() implements LivenessInput {}

    /** A dial has become likely to succeed: the local network has changed, or the peer has returned. */
    record Hurry() implements LivenessInput {}
}
