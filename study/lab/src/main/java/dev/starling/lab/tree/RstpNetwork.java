package dev.starling.lab.tree;

import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.tree.rstp.RstpConfig;
import dev.starling.overlay.tree.rstp.RstpEvent;
import dev.starling.overlay.tree.rstp.RstpMachine;
import dev.starling.overlay.tree.rstp.RstpMessage;

/** A simulated network that runs the Rapid Spanning Tree Protocol with the standard timers. */
public final class RstpNetwork extends TreeNetwork implements CrowdWatch<RstpMessage, RstpEvent> {
    /** The same convergence time as for 802.1D, so that the message counts are comparable. */
    private static final int CONVERGENCE_TICKS = 70_000;

    private final Crowd<RstpMessage, Publish, RstpEvent> crowd;
    private final int[] parents;
    private int lastChangeTick;

    public RstpNetwork(RunSeeds seeds, Graph graph) {
        parents = new int[graph.size()];
        crowd = new Crowd<>(
                seeds, graph.size(), LINKS, p -> new RstpMachine(RstpConfig.DEFAULT, p, graph.neighbours(p)), this);
    }

    @Override
    public Crowd<?, Publish, ?> crowd() {
        return crowd;
    }

    @Override
    public int build(int source) {
        crowd.run(CONVERGENCE_TICKS);
        return lastChangeTick;
    }

    @Override
    public int repair() {
        crowd.run(crowd.tick() + CONVERGENCE_TICKS);
        return lastChangeTick;
    }

    @Override
    public int parentOf(int peer) {
        return parents[peer];
    }

    @Override
    public void sent(int from, int to, RstpMessage message) {
        switch (message) {
            case RstpMessage.Bpdu bpdu -> controlSent();
            case RstpMessage.Frame frame -> itemSent(frame.item());
        }
    }

    @Override
    public void event(int peer, int tick, RstpEvent event) {
        switch (event) {
            case RstpEvent.Arrived arrived -> arrived(arrived.item(), arrived.hops(), tick);
            case RstpEvent.Flushed flushed -> {}
            case RstpEvent.Changed changed -> {
                parents[peer] = changed.parent() < 0 ? peer : changed.parent();
                lastChangeTick = tick;
            }
        }
    }
}
