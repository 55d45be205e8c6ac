package dev.starling.internal.host.libp2p.resources;

import dev.starling.config.SwarmConfig;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmMachine;
import dev.starling.internal.libp2p.swarm.SwarmOutput;
import dev.starling.peer.protocol.HostConnection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells the swarm which connections the application has a use for, and reports the limits that cost it one of those. Runs on the host's
 * event loop.
 */
public final class ConnectionPriorities {
    private static final String CONFIGURED_TAG = "bootstrap";
    /** This exceeds the weights that protocols give to the peers that they discover. */
    private static final int CONFIGURED_WEIGHT = 1000;

    private final Consumer<Limit> reached;
    private final SwarmMachine machine;
    private final LongFunction<@Nullable HostConnection> byLink;
    private final SwarmConfig config;
    private final Predicate<PeerId> isConfigured;
    private final Consumer<SwarmInput> swarm;
    /** The connected peers that the application has dialed or exchanged a stream with. */
    private final Set<PeerId> used = new HashSet<>();

    private final Set<PeerId> tagged = new HashSet<>();
    private long refusedTags;

    public ConnectionPriorities(
            SwarmConfig config,
            Consumer<Limit> reached,
            SwarmMachine machine,
            LongFunction<@Nullable HostConnection> byLink,
            Predicate<PeerId> isConfigured,
            Consumer<SwarmInput> swarm) {
        this.reached = reached;
        this.machine = machine;
        this.byLink = byLink;
        this.isConfigured = isConfigured;
        this.swarm = swarm;
        this.config = config;
        machine.setSpareTest(link -> isSpare(byLink.apply(link)));
    }

    /** Observes an output of the swarm before the driver performs it. */
    public void onOutput(SwarmOutput output) {
        if (output instanceof SwarmOutput.Drop drop) {
            onDropped(CloseCode.of(drop.code()), byLink.apply(drop.link()));
        } else if (output instanceof SwarmOutput.Unreachable failure
                && failure.attempts().isEmpty()) {
            HostLimits.ofDrop(CloseCode.of(failure.code()), /* outbound= */ true, config)
                    .ifPresent(reached);
        } else if (output instanceof SwarmOutput.Presence(PeerId peer, boolean connected) && !connected) {
            onDisconnected(peer);
        }
    }

    public void markUsed(HostConnection connection) {
        // The report of a connection that has ended must not leave an entry behind.
        if (machine.connection(connection.remote()).isPresent()) {
            used.add(connection.remote());
        }
    }

    public void onIdentified(HostConnection connection) {
        PeerId peer = connection.remote();
        if (connection.isOpen() && isConfigured.test(peer) && tagged.add(peer)) {
            swarm.accept(new SwarmInput.Tag(peer, CONFIGURED_TAG, CONFIGURED_WEIGHT, false));
        }
    }

    private void onDisconnected(PeerId peer) {
        used.remove(peer);
        if (tagged.remove(peer)) {
            swarm.accept(new SwarmInput.Tag(peer, CONFIGURED_TAG, 0, false));
        }
    }

    /**
     * Returns whether only the host's own protocols have a use for an established connection. A Starling peer closes its own spare
     * connections, so one that it keeps, or on which a protocol such as a topic keeps a stream, is not spare.
     */
    private boolean isSpare(@Nullable HostConnection connection) {
        return connection != null
                && !used.contains(connection.remote())
                && (!StarlingPeers.isStarling(connection) || (connection.outbound() && connection.streamCount() == 0));
    }

    /** Reports a link that the swarm has dropped. Closing a spare connection is routine. */
    private void onDropped(CloseCode code, @Nullable HostConnection connection) {
        if (connection != null && !isRoutine(code, connection)) {
            HostLimits.ofDrop(code, connection.outbound(), config).ifPresent(reached);
        }
    }

    /** Only a full table evicts an inbound connection. */
    private boolean isRoutine(CloseCode code, HostConnection connection) {
        return (code == CloseCode.TRIMMED || (code == CloseCode.EVICTED && connection.outbound()))
                && isSpare(connection);
    }

    /** Reports a tag that the swarm has refused since the last call. */
    public void checkTags() {
        long refused = machine.refusedTags();
        if (refused > refusedTags) {
            refusedTags = refused;
            reached.accept(HostLimits.tags(config));
        }
    }
}
