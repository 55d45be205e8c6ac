package dev.starling.internal.host.flow;

import dev.starling.config.ResourceLimits;
import dev.starling.config.ResourceLimits.Count;
import dev.starling.config.ResourceLimits.Limit;
import dev.starling.config.SwarmConfig;
import dev.starling.config.YamuxConfig;

/**
 * Derives the default resource limits from the heap, swarm and yamux settings. The swarm and the multiplexer make better
 * eviction decisions, so their limits are reached first. These limits cover what they do not track: the total streams
 * per peer, per protocol and per host, and memory in use.
 */
public final class DefaultResourceLimits {
    /** The connections for AutoNAT dial-backs, which the swarm does not count. */
    public static final int DIAL_BACKS_MAX = 512;

    private static final int SYSTEM_STREAMS = 32_768;

    private DefaultResourceLimits() {}

    public static ResourceLimits of(SwarmConfig swarm, YamuxConfig yamux, long heapBytes) {
        long systemBytes = new HeapBudgets(heapBytes).limitBytes(HeapBudgets.Use.BACKLOGS);
        SwarmConfig.Connections connections = swarm.connections();
        int pendingIn = swarm.inbound().pendingMax();
        int dials = sum(swarm.dialing().limits().dialsMax(), DIAL_BACKS_MAX);
        int in = yamux.streams().inboundMax();
        int out = yamux.streams().outboundMax();
        // As many inbound streams again may be waiting only to be read. Outbound streams may be waiting to be opened.
        int inAll = sum(in, in);
        int asked = sum(out, yamux.streams().waitingMax());
        long connectionBytes =
                Math.min(systemBytes, yamux.windows().totalBytesMax() + (long) in * YamuxConfig.Windows.INITIAL_BYTES);
        ResourceLimits base = ResourceLimits.DEFAULT;
        return base
                .system(new Limit(
                        new Count(
                                sum(connections.inMax(), pendingIn),
                                sum(connections.outMax(), dials),
                                sum(connections.max(), sum(pendingIn, dials))),
                        new Count(
                                Math.max(SYSTEM_STREAMS, in),
                                Math.max(SYSTEM_STREAMS, out),
                                Math.max(SYSTEM_STREAMS, sum(in, out))),
                        systemBytes))
                .transients(new Limit(
                        new Count(pendingIn, dials, sum(pendingIn, dials)),
                        new Count(sum(inAll, in), sum(asked, asked), sum(sum(inAll, in), sum(asked, asked))),
                        base.transients().memoryBytes()))
                .peer(new Limit(
                        // Allow for connections above the per-peer limit, because the swarm chooses which one to close
                        // only after the new one exists.
                        new Count(
                                sum(connections.perPeerMax(), pendingIn),
                                sum(connections.perPeerMax(), dials),
                                sum(connections.perPeerMax(), sum(pendingIn, dials))),
                        new Count(sum(inAll, in), sum(asked, out), sum(sum(inAll, in), sum(asked, out))),
                        connectionBytes))
                .protocol(new Limit(
                        Count.UNLIMITED, new Count(SYSTEM_STREAMS, SYSTEM_STREAMS, SYSTEM_STREAMS), systemBytes))
                .protocolPerPeer(new Limit(
                        Count.UNLIMITED, new Count(inAll, sum(out, out), sum(inAll, sum(out, out))), connectionBytes))
                .connection(new Limit(new Count(1, 1, 1), Count.UNLIMITED, connectionBytes))
                // Windows stop growing at 60 % of a memory limit, so this lets one window reach its maximum size.
                .stream(new Limit(
                Count.UNLIMITED, new Count(1, 1, 1), 2L * yamux.windows().bytesMax()));
    }

    private static int sum(int a, int b) {
        return (int) Math.min(Integer.MAX_VALUE, (long) a + b);
    }
}
