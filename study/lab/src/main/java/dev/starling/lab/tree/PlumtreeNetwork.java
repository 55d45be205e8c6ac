package dev.starling.lab.tree;

import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.tree.plumtree.PlumtreeConfig;
import dev.starling.overlay.tree.plumtree.PlumtreeMachine;
import dev.starling.overlay.tree.plumtree.PlumtreeMessage;

/** A simulated network that runs Plumtree, whose tree is built by the first broadcast. */
public final class PlumtreeNetwork extends TreeNetwork implements CrowdWatch<PlumtreeMessage, Delivered> {
    private static final int BUILD_TICKS = 10_000;

    private final Crowd<PlumtreeMessage, Publish, Delivered> crowd;

    public PlumtreeNetwork(RunSeeds seeds, Graph graph, int threshold) {
        PlumtreeConfig config = PlumtreeConfig.DEFAULT.thresholdHops(threshold);
        crowd = new Crowd<>(seeds, graph.size(), LINKS, p -> new PlumtreeMachine(config, graph.neighbours(p)), this);
    }

    @Override
    public Crowd<?, Publish, ?> crowd() {
        return crowd;
    }

    @Override
    public int build(int source) {
        publish(source, BUILD_TICKS);
        return lastArrivalTick();
    }

    @Override
    public int repair() {
        return lastArrivalTick();
    }

    @Override
    public void sent(int from, int to, PlumtreeMessage message) {
        switch (message) {
            case PlumtreeMessage.Gossip gossip -> itemSent(gossip.item());
            case PlumtreeMessage.IHave have -> controlSent();
            case PlumtreeMessage.Graft graft -> controlSent();
            case PlumtreeMessage.Prune prune -> controlSent();
        }
    }

    @Override
    public void event(int peer, int tick, Delivered event) {
        arrived(event.item(), event.hops(), tick);
    }
}
