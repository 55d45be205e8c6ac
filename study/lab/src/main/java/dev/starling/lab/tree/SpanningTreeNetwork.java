package dev.starling.lab.tree;

import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.tree.stp.SpanningTreeConfig;
import dev.starling.overlay.tree.stp.SpanningTreeEvent;
import dev.starling.overlay.tree.stp.SpanningTreeMachine;
import dev.starling.overlay.tree.stp.SpanningTreeMessage;

/** A simulated network that runs the Spanning Tree Protocol (802.1D) with the standard timers. */
public final class SpanningTreeNetwork extends BridgeNetwork<SpanningTreeMessage, SpanningTreeEvent> {
    public SpanningTreeNetwork(RunSeeds seeds, Graph graph) {
        super(seeds, graph.size(), p -> new SpanningTreeMachine(SpanningTreeConfig.DEFAULT, p, graph.neighbours(p)));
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
            case SpanningTreeEvent.Changed changed -> changed(peer, changed.parent(), tick);
        }
    }
}
