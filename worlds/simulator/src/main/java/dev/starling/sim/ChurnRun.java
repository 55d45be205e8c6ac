package dev.starling.sim;

import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.simulator.Simulator;
import dev.starling.peer.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * A running churn process, created by {@link SimulatedWorld#churn}. Each of its peers alternates between being online
 * and offline. Each has its own random stream, so its schedule does not depend on the number of other peers. This class
 * is not thread-safe; use it only on the threads of its simulation.
 */
public final class ChurnRun {
    private final SimulatedWorld world;
    private final Churn churn;
    private final Consumer<Peer> joined;
    private final List<Peer> present;
    private boolean stopped;
    private long joins;
    private long leaves;
    private long crashes;

    ChurnRun(SimulatedWorld world, Churn churn, List<Peer> peers, Consumer<Peer> joined) {
        this.world = world;
        this.churn = churn;
        this.joined = joined;
        present = new ArrayList<>(peers);
        for (Peer peer : peers) {
            scheduleDeparture(
                    peer,
                    world.simulator().streams().of("churn", world.node(peer).number()));
        }
    }

    private void scheduleDeparture(Peer peer, SplittableRandom random) {
        after(churn.session().draw(random), () -> depart(peer, random));
    }

    /** Runs a step after a delay, in its own handler because a graceful close may block. */
    private void after(long delayNs, Runnable step) {
        Simulator simulator = world.simulator();
        simulator.at(simulator.nowNs() + delayNs, () -> {
            if (!stopped) {
                world.spawn("churn", step);
            }
        });
    }

    private void depart(Peer peer, SplittableRandom random) {
        if (!world.contains(peer) || !present.remove(peer)) {
            return;
        }
        boolean crash = random.nextDouble() < churn.crashFraction();
        // The model alone determines the length of a session.
        StoppedPeer absent = crash ? world.crash(peer) : world.leave(InternalPeer.withoutLinger(peer));
        if (crash) {
            crashes++;
        } else {
            leaves++;
        }
        after(churn.absence().draw(random), () -> rejoin(absent, random));
    }

    private void rejoin(StoppedPeer absent, SplittableRandom random) {
        boolean forgets = random.nextDouble() < churn.stateLossFraction();
        Peer peer = forgets ? world.restartWithoutState(absent) : world.restart(absent);
        joins++;
        present.add(peer);
        scheduleDeparture(peer, random);
        world.spawn(peer, "churn", () -> joined.accept(peer));
    }

    /** Returns the peers of this process that are online, in the order in which they came online. */
    public List<Peer> onlinePeers() {
        return List.copyOf(present);
    }

    /** Returns the number of restarts so far. */
    public long joins() {
        return joins;
    }

    /** Returns the number of graceful departures so far. */
    public long leaves() {
        return leaves;
    }

    /** Returns the number of crashes so far. */
    public long crashes() {
        return crashes;
    }

    /** Stops the churn. Online peers stay online, and offline peers stay offline. */
    public void stop() {
        stopped = true;
    }
}
