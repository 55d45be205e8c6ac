package dev.starling.internal.simulator;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.core.Subnet;
import dev.starling.internal.simulator.link.LinkEnvironment;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.LocalNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The datagram driver of one simulated peer, with one node for each machine, all on the same host. The first node
 * represents the peer in the simulator. If the peer has no datagram machine, that node does nothing.
 */
public final class SimDatagramDriver implements LinkEnvironment.Datagrams {
    private static final int PREFIX_BITS = 24;

    private final Simulator simulator;
    private final SimHost host;
    private final DatagramCounters traffic = new DatagramCounters();
    private final List<SimDatagramRun<?, ?>> runs = new ArrayList<>(1);
    private @Nullable SimNode<?, ?> first;
    private boolean closed;

    public SimDatagramDriver(Simulator simulator, SimHost host) {
        this.simulator = simulator;
        this.host = host;
    }

    public SimNode<?, ?> node() {
        SimNode<?, ?> present = first;
        if (present == null) {
            Machine<DatagramInput<Object>, DatagramOutput<Object>> idle = (input, env) -> {};
            present = added(simulator.add(idle, host, event -> {}));
        }
        return present;
    }

    private <C, E> SimNode<C, E> added(SimNode<C, E> node) {
        node.traffic(traffic);
        if (first == null) {
            first = node;
        }
        return node;
    }

    @Override
    public <C, E> DatagramRun<C> open(DatagramJob<C, E> job) {
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is closed, so it can no longer be used; open a new one");
        }
        SimDatagramRun<C, E> run =
                new SimDatagramRun<>(simulator, added(simulator.add(job.machine(), host, job.events())), job, traffic);
        runs.removeIf(SimDatagramRun::isOver);
        runs.add(run);
        return run;
    }

    /** Reports the host's single network once, because it never changes. */
    @Override
    public Watch networks(Consumer<? super List<LocalNetwork>> watcher) {
        simulator.soon(() -> {
            if (!closed) {
                watcher.accept(
                        List.of(new LocalNetwork("eth0", host.ip.v4(), List.of(new Subnet(host.ip, PREFIX_BITS)))));
            }
        });
        return () -> {};
    }

    @Override
    public Optional<IpAddress> defaultGateway() {
        return Optional.ofNullable(host.site.router());
    }

    @Override
    public SortedMap<String, Long> counters() {
        return traffic.counters(node());
    }

    /** Lets the machines handle their queued commands. */
    public void finish() {
        List.copyOf(runs).forEach(SimDatagramRun::finish);
    }

    @Override
    public void kill() {
        closed = true;
        runs.forEach(SimDatagramRun::kill);
        SimNode<?, ?> place = first;
        if (place != null) {
            place.kill();
        }
    }

    @Override
    public void close() {
        finish();
        kill();
    }
}
