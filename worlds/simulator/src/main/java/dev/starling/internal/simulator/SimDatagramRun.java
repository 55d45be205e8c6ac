package dev.starling.internal.simulator;

import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.LocalNetwork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;

/** Runs one datagram machine of a peer on a simulated node. Each command is an event at the current virtual time. */
final class SimDatagramRun<C, E> implements DatagramRun<C> {
    private static final int COMMANDS_MAX = 4096;

    private final Simulator simulator;
    private final SimNode<C, E> node;
    private final DatagramJob<C, E> job;
    private final DatagramCounters traffic;
    private final Deque<C> commands = new ArrayDeque<>(0);
    private final List<Endpoint> initialSockets = new ArrayList<>(2);
    private boolean over;

    /**
     * Binds the initial sockets immediately, as the real world does. The machine is notified of them when it starts.
     */
    SimDatagramRun(Simulator simulator, SimNode<C, E> node, DatagramJob<C, E> job, DatagramCounters traffic) {
        this.simulator = simulator;
        this.node = node;
        this.job = job;
        this.traffic = traffic;
        node.datagramBytesMax = job.datagramBytesMax();
        for (Endpoint listen : job.sockets()) {
            try {
                initialSockets.add(node.bind(initialSockets.size(), listen));
            } catch (IllegalArgumentException taken) {
                node.kill();
                throw new PeerException(PeerException.Code.CANNOT_BIND, String.valueOf(taken.getMessage()), taken);
            }
        }
    }

    @Override
    public void begin() {
        for (int socket = 0; socket < initialSockets.size() && !over; socket++) {
            node.feed(new DatagramInput.SocketOpened<>(socket, initialSockets.get(socket)));
        }
    }

    @Override
    public boolean command(C command) {
        if (over || commands.size() >= COMMANDS_MAX) {
            traffic.commandRefused();
            return false;
        }
        commands.add(command);
        simulator.at(simulator.nowNs(), this::next);
        return true;
    }

    private void next() {
        C command = commands.poll();
        if (command != null) {
            node.command(command);
        }
    }

    /**
     * Runs the task directly if the simulation is idle. It then leaves no trace, so inspecting a peer does not change
     * the run.
     */
    @Override
    public void onLoop(Runnable task) {
        if (!simulator.time().inEvent() && commands.isEmpty()) {
            task.run();
            return;
        }
        simulator.at(simulator.nowNs(), task);
    }

    @Override
    public Endpoint local(int socket) {
        return initialSockets.get(socket);
    }

    @Override
    public void join(int socket, LocalNetwork network, Endpoint group) {
        node.join(socket, group);
    }

    @Override
    public void leave(int socket) {
        node.close(socket);
    }

    @Override
    public SortedMap<String, Long> counters() {
        return traffic.counters(node);
    }

    boolean isOver() {
        return over;
    }

    void finish() {
        while (!over && !commands.isEmpty()) {
            next();
        }
    }

    void kill() {
        over = true;
        commands.clear();
        node.kill();
    }

    @Override
    public void close() {
        finish();
        kill();
    }

    @Override
    public String toString() {
        return job.name() + " on node " + node.number();
    }
}
