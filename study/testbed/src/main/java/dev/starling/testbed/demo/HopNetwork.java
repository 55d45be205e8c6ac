package dev.starling.testbed.demo;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * A simulated network of overlay machines that reports each message's arrival. All links have the same latency, so it can advance hop by hop.
 *
 * @param <M> the protocol's message type
 * @param <C> its command type
 * @param <E> its event type
 */
final class HopNetwork<M, C, E> {
    static final int HOP_MS = 10;

    /**
     * A message at the end of its link.
     *
     * @param events the events that it caused at its receiver, of which a crashed receiver has none
     */
    record Arrival<M, E>(int from, int to, M message, List<E> events) {
        Frame.Packet packet(String label, boolean dropped) {
            return new Frame.Packet(ids(from, to), label, dropped);
        }
    }

    private final Crowd<M, C, E> simulation;
    private final BitSet crashed = new BitSet();
    private final List<Arrival<M, E>> arrivals = new ArrayList<>();
    private int inFlight;

    /**
     * Creates a network in which each machine's index is its peer's number.
     *
     * @param listener receives each event with the number of its peer
     */
    HopNetwork(
            long seed,
            List<? extends Machine<OverlayInput<M, C>, OverlayOutput<M, E>>> machines,
            ObjIntConsumer<E> listener) {
        CrowdWatch<M, E> watch = new CrowdWatch<>() {
            @Override
            public void sent(int from, int to, M message) {
                inFlight++;
            }

            @Override
            public void event(int peer, int tick, E event) {
                listener.accept(event, peer);
            }
        };
        simulation = new Crowd<>(
                new RunSeeds(seed),
                machines.size(),
                new Links(0, HOP_MS, HOP_MS),
                peer -> new ObservedMachine(peer, machines.get(peer)),
                watch);
    }

    /** Returns the ids that these peers have in a scene. */
    static List<String> ids(int... peers) {
        return Arrays.stream(peers).mapToObj(String::valueOf).toList();
    }

    void command(int peer, C command) {
        requireRunning(peer);
        simulation.command(peer, command);
    }

    /** Stops a peer without notifying its neighbours. */
    void crash(int peer) {
        requireRunning(peer);
        crashed.set(peer);
    }

    private void requireRunning(int peer) {
        if (peer >= simulation.size()) {
            throw new IllegalArgumentException(
                    "there is no peer " + peer + "; choose one from 0 to " + (simulation.size() - 1));
        }
        if (hasCrashed(peer)) {
            throw new IllegalArgumentException("peer " + peer + " has crashed; choose a running peer, or start again");
        }
    }

    boolean hasCrashed(int peer) {
        return crashed.get(peer);
    }

    /** Returns whether no message is in flight. */
    boolean isQuiet() {
        return inFlight == 0;
    }

    int nowMs() {
        return simulation.tick();
    }

    /** Lets time pass, and returns the messages that have arrived, in order. */
    List<Arrival<M, E>> advance(int ms) {
        arrivals.clear();
        simulation.runTo(nowMs() + ms);
        return List.copyOf(arrivals);
    }

    /** Records the messages that reach a machine, and withholds all inputs after its crash. */
    private final class ObservedMachine implements Machine<OverlayInput<M, C>, OverlayOutput<M, E>> {
        private final int peer;
        private final Machine<OverlayInput<M, C>, OverlayOutput<M, E>> machine;

        ObservedMachine(int peer, Machine<OverlayInput<M, C>, OverlayOutput<M, E>> machine) {
            this.peer = peer;
            this.machine = machine;
        }

        @Override
        public void handle(OverlayInput<M, C> input, Env<? super OverlayOutput<M, E>> env) {
            List<E> events = new ArrayList<>();
            if (!hasCrashed(peer)) {
                machine.handle(input, env.<OverlayOutput<M, E>>as(output -> {
                    if (output instanceof OverlayOutput.Notify<M, E> notify) {
                        events.add(notify.event());
                    }
                    env.out(output);
                }));
            }
            if (input instanceof OverlayInput.Received<M, C> received) {
                inFlight--;
                arrivals.add(new Arrival<>(received.from(), peer, received.message(), events));
            }
        }

        @Override
        public long deadlineNs() {
            return hasCrashed(peer) ? Env.NEVER : machine.deadlineNs();
        }
    }
}
