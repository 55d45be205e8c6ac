package dev.starling.lab.tree;

import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.tree.stp.SpanningTreeConfig;
import dev.starling.overlay.tree.stp.SpanningTreeEvent;
import dev.starling.overlay.tree.stp.SpanningTreeMachine;
import dev.starling.overlay.tree.stp.SpanningTreeMessage;

/** A simulated network that runs the Spanning Tree Protocol (802.1D) with the standard timers. */
public final class SpanningTreeNetwork extends TreeNetwork
        implements CrowdWatch<SpanningTreeMessage, SpanningTreeEvent> {
    /** Longer than max age plus twice the forward delay, which is 50 s. */
    private static final int CONVERGENCE_TICKS = 70_000;

    private final Crowd<SpanningTreeMessage, Publish, SpanningTreeEvent> crowd;
    private final int[] parents;
    private int lastChangeTick;

    public SpanningTreeNetwork(RunSeeds seeds, Graph graph) {
        parents = new int[graph.size()];
        crowd = new Crowd<>(
                seeds,
                graph.size(),
                LINKS,
                p -> new SpanningTreeMachine(SpanningTreeConfig.DEFAULT, p, graph.neighbours(p)),
                this);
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
    public void sent(int from, int to, SpanningTreeMessage message) {
        switch (message) {
            case SpanningTreeMessage.Hello hello -> controlSent();
            case SpanningTreeMessage.Child child -> controlSent();
            case SpanningTreeMessage.Frame frame -> itemSent(frame.item());
        }
    }

    @Override
    public void event(int peer, int tick, SpanningTreeEvent event) {
        switch (event) {
            case SpanningTreeEvent.Arrived arrived -> arrived(arrived.item(), arrived.hops(), tick);
            case SpanningTreeEvent.Changed changed -> {
                parents[peer] = changed.parent();
                lastChangeTick = tick;
            }
        }
    }
}
