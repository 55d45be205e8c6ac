package dev.starling.lab.tree;

import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.epidemic.Publish;
import java.util.function.IntFunction;

/** A network of bridges that elect a spanning tree. All protocols get the same time, so that their message counts are comparable. */
abstract class BridgeNetwork<M, E> extends TreeNetwork implements CrowdWatch<M, E> {
    /** Longer than max age plus twice the forward delay of 802.1D, which is 50 s. */
    private static final int CONVERGENCE_TICKS = 70_000;

    private final Crowd<M, Publish, E> crowd;
    private final int[] parents;
    private int lastChangeTick;

    BridgeNetwork(RunSeeds seeds, int peers, IntFunction<Machine<OverlayInput<M, Publish>, OverlayOutput<M, E>>> make) {
        parents = new int[peers];
        crowd = new Crowd<>(seeds, peers, LINKS, make, this);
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

    final void changed(int peer, int parent, int tick) {
        parents[peer] = parent;
        lastChangeTick = tick;
    }
}
