package dev.starling.peer.libp2p;

import dev.starling.encoding.PeerId;
import dev.starling.peer.libp2p.resources.HostLimits;
import dev.starling.peer.serving.StarlingPeers;
import dev.starling.swarm.SwarmConfig;
import dev.starling.swarm.SwarmInput;
import dev.starling.swarm.SwarmMachine;
import dev.starling.swarm.SwarmOutput;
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
final class ConnectionPriorities {
    private static final String CONFIGURED_TAG = "bootstrap";
    /** This exceeds the weights that protocols give to the peers that they discover. */
    private static final int CONFIGURED_WEIGHT = 1000;

    private final Libp2pHost host;
    private final SwarmMachine machine;
    private final LongFunction<@Nullable HostedConnection> byLink;
    private final SwarmConfig config;
    private final Predicate<PeerId> isConfigured;
    private final Consumer<SwarmInput> swarm;
    /** The connected peers that the application has dialed or exchanged a stream with. */
    private final Set<PeerId> used = new HashSet<>();

    private final Set<PeerId> tagged = new HashSet<>();
    private long refusedTags;

    ConnectionPriorities(
            Libp2pHost host,
            SwarmMachine machine,
            LongFunction<@Nullable HostedConnection> byLink,
            Predicate<PeerId> isConfigured,
            Consumer<SwarmInput> swarm) {
        this.host = host;
        this.machine = machine;
        this.byLink = byLink;
        this.isConfigured = isConfigured;
        this.swarm = swarm;
        config = host.options().peerOptions().swarm();
        machine.setSpareTest(link -> isSpare(byLink.apply(link)));
    }

    /** Observes an output of the swarm before the driver performs it. */
    void onOutput(SwarmOutput output) {
        switch (output) {
            case SwarmOutput.Drop drop -> onDropped(drop.code(), byLink.apply(drop.link()));
            case SwarmOutput.Unreachable failure
            when failure.attempts().isEmpty() ->
                HostLimits.ofDrop(failure.code(), /* outbound= */ true, config).ifPresent(host::reached);
            case SwarmOutput.Presence(PeerId peer, boolean connected) when !connected -> onDisconnected(peer);
            default -> {}
        }
    }

    void markUsed(HostedConnection connection) {
        // The report of a connection that has ended must not leave an entry behind.
        if (machine.connection(connection.remote()).isPresent()) {
            used.add(connection.remote());
        }
    }

    void onIdentified(HostedConnection connection) {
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
    private boolean isSpare(@Nullable HostedConnection connection) {
        return connection != null
                && !used.contains(connection.remote())
                && (!StarlingPeers.isStarling(connection) || (connection.outbound() && connection.streamCount() == 0));
    }

    /** Reports a link that the swarm has dropped. Closing a spare connection is routine. */
    private void onDropped(String code, @Nullable HostedConnection connection) {
        boolean wasEstablished = code.equals("trimmed") || code.equals("evicted");
        if (connection != null && !(wasEstablished && isRoutine(code, connection))) {
            HostLimits.ofDrop(code, connection.outbound(), config).ifPresent(host::reached);
        }
    }

    /** A new inbound connection counts as spare until it is identified, but only a full table evicts it. */
    private boolean isRoutine(String code, HostedConnection connection) {
        return isSpare(connection) && (connection.outbound() || code.equals("trimmed"));
    }

    /** Reports a tag that the swarm has refused since the last call. */
    void checkTags() {
        long refused = machine.refusedTags();
        if (refused > refusedTags) {
            refusedTags = refused;
            host.reached(HostLimits.tags(config));
        }
    }
}
