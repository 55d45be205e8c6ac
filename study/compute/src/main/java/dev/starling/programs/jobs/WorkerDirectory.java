package dev.starling.programs.jobs;

import dev.starling.core.IpAddress;
import dev.starling.internal.programs.work.Workers;
import dev.starling.peer.Connection;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the workers of a job and records their public networks. Two workers in the same network, or behind the same
 * relay, may collude. Thread-safe.
 */
final class WorkerDirectory implements Workers {
    /** The number of this machine. */
    static final int OWN = 0;

    /** A flag that no network prefix has, which gives a worker a network of its own. */
    private static final long ALONE = 1L << 62;

    private final Map<String, Integer> numbers = new HashMap<>(Map.of(Job.OWN, OWN));
    private final List<String> names = new ArrayList<>(List.of(Job.OWN));
    private final Map<Integer, Long> networks = new HashMap<>();

    /** Returns a worker's number, and assigns one if the worker is new. */
    synchronized int numberOf(String name) {
        return numbers.computeIfAbsent(name, added -> {
            names.add(added);
            return names.size() - 1;
        });
    }

    synchronized String nameOf(int worker) {
        return names.get(worker);
    }

    /**
     * Records a worker's network, if its address is public. A stream stays on its relay, but a later direct connection shows where the
     * worker really is.
     */
    void observe(int worker, Connection used, ProtocolHost host) {
        Connection best = !used.relayed()
                ? used
                : host.connections().stream()
                        .filter(other -> !other.relayed() && other.remote().equals(used.remote()))
                        .map(Connection.class::cast)
                        .findFirst()
                        .orElse(used);
        best.remoteAddress()
                .endpoint()
                .map(endpoint -> endpoint.ip())
                .filter(ip -> !ip.isPrivate() && !ip.isLoopback())
                .map(IpAddress::prefix)
                .ifPresent(prefix -> setNetwork(worker, (prefix.high() * 31 + prefix.low()) & (ALONE - 1)));
    }

    synchronized void setNetwork(int worker, long network) {
        networks.put(worker, network);
    }

    /** Returns a worker's public network, or null if it has none. */
    synchronized @Nullable Long network(int worker) {
        return networks.get(worker);
    }

    @Override
    public boolean isOwn(int worker) {
        return worker == OWN;
    }

    @Override
    public synchronized long place(int worker) {
        return networks.getOrDefault(worker, ALONE | worker);
    }
}
