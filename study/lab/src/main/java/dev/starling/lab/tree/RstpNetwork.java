package dev.starling.lab.tree;

import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.tree.rstp.RstpConfig;
import dev.starling.overlay.tree.rstp.RstpEvent;
import dev.starling.overlay.tree.rstp.RstpMachine;
import dev.starling.overlay.tree.rstp.RstpMessage;

/** A simulated network that runs the Rapid Spanning Tree Protocol with the standard timers. */
public final class RstpNetwork extends BridgeNetwork<RstpMessage, RstpEvent> {
    public RstpNetwork(RunSeeds seeds, Graph graph) {
        super(seeds, graph.size(), p -> new RstpMachine(RstpConfig.DEFAULT, p, graph.neighbours(p)));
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
            case RstpEvent.Changed changed -> changed(peer, changed.parent() < 0 ? peer : changed.parent(), tick);
        }
    }
}
