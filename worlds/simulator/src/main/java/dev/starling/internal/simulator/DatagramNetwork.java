package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.simulator.link.PacketType;
import dev.starling.internal.simulator.random.RandomStreams;
import dev.starling.internal.simulator.step.Step;
import dev.starling.sim.LinkModel;
import dev.starling.sim.Rule;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Delivers datagrams from socket to socket: outwards through the sender's NATs, across an internet path, and inwards
 * through the receiver's NATs.
 */
final class DatagramNetwork {
    /** A datagram in flight to a public address. */
    record InFlight(SimNode<?, ?> sender, Endpoint from, Endpoint to, byte[] data, boolean queued) {}

    /** A datagram that stays within a site or has been hairpinned by its NAT. */
    record Arrival(SimNode<?, ?> sender, SimHost host, Endpoint from, Endpoint to, byte[] data) {}

    private static final long LATENCY = 1;
    static final long LOCAL_NS = 200_000;
    private static final long DUPLICATE_GAP_NS = 1_000_000;

    private final Simulator simulator;
    private final RandomStreams streams;
    private final PacketRouter routes;
    private final SplittableRandom lossRandom;
    private final FaultInjector faults;
    private final long[] drops = new long[Drop.values().length];
    private LinkModel model;
    private Drop.Listener losses = Drop.Listener.NONE;
    private boolean partitioned;
    private long delivered;
    private long sent;
    private long bytes;

    DatagramNetwork(Simulator simulator, RandomStreams streams, PacketRouter routes, LinkModel model) {
        this.simulator = simulator;
        this.streams = streams;
        this.routes = routes;
        this.model = model;
        lossRandom = streams.of("loss", 0);
        faults = new FaultInjector(streams.of("faults", 0));
    }

    LinkModel model() {
        return model;
    }

    void model(LinkModel value) {
        model = value;
    }

    FaultInjector faults() {
        return faults;
    }

    void partitioned(boolean value) {
        partitioned = value;
    }

    /** Returns whether a partition stops the packets from one site to the other. */
    boolean isPartitioned(NetworkSite one, NetworkSite other) {
        return (partitioned && one.partition != other.partition) || one.blocked.contains(other);
    }

    long count(Drop reason) {
        return drops[reason.ordinal()];
    }

    long sent() {
        return sent;
    }

    long bytes() {
        return bytes;
    }

    long delivered() {
        return delivered;
    }

    void drop(SimNode<?, ?> node, Drop reason) {
        drops[reason.ordinal()]++;
        node.dropped(reason);
        simulator.trace().on(node.host).event(simulator.nowNs(), Simulator.DROP + reason.ordinal(), node.number);
    }

    void losses(Drop.Listener listener) {
        losses = listener;
    }

    private void lose(SimNode<?, ?> node, Endpoint to, byte[] data, Drop reason) {
        drop(node, reason);
        losses.lost(simulator.nowNs(), node.site(), to, data, reason);
    }

    /** Sends a datagram outwards through the sender's nested networks until one contains the destination. */
    void send(SimNode<?, ?> node, SimSocket socket, Endpoint to, byte[] data) {
        sent++;
        bytes += data.length;
        if (socket.local.ip().isLoopback() && !to.ip().isLoopback() && !node.host.has(to.ip())) {
            // The kernel has no route from a loopback address to another host.
            lose(node, to, data, Drop.UNREACHABLE);
            return;
        }
        if (socket.wildcard && to.ip().isLoopback()) {
            locally(node, node.host, new Endpoint(to.ip(), socket.local.port()), to, data);
            return;
        }
        if (node.host.site.isPortMappingServer(to)) {
            requestPortMapping(node, socket, to, data);
            return;
        }
        switch (routes.out(simulator.nowNs(), PacketType.DATAGRAM, node.host, socket.local, to)) {
            case PacketRouter.Route.Lost(Drop reason) -> lose(node, to, data, reason);
            case PacketRouter.Route.SameHost(SimHost host, Endpoint from) -> locally(node, host, from, to, data);
            case PacketRouter.Route.Local(AddressOwner target, Endpoint from, Endpoint at) ->
                inwards(node, target, from, at, data, true);
            case PacketRouter.Route.Remote(NetworkSite place, Endpoint from) -> onPath(socket, place, from, to, data);
        }
    }

    /** Delivers a port mapping request to the router, which responds immediately. */
    private void requestPortMapping(SimNode<?, ?> node, SimSocket socket, Endpoint router, byte[] data) {
        Optional<byte[]> answer = routes.ports(node.host.site).answer(node.host.ip, data, simulator.nowNs());
        if (answer.isPresent()) {
            locally(node, node.host, router, socket.local, answer.get());
        } else {
            lose(node, router, data, Drop.PORT_CLOSED);
        }
    }

    /** Sends a datagram from the sender's outermost site to the destination's site. */
    private void onPath(SimSocket socket, NetworkSite place, Endpoint from, Endpoint to, byte[] data) {
        SimNode<?, ?> node = socket.node;
        long nowNs = simulator.nowNs();
        AddressOwner target = routes.internet(to);
        if (target == null) {
            lose(node, to, data, Drop.UNREACHABLE);
            return;
        }
        NetworkSite there = PacketRouter.outermostSite(target);
        NetworkSite home = node.host.site;
        LinkModel link = home.model(model);
        if (data.length > link.mtuBytes()) {
            lose(node, to, data, Drop.MTU);
            return;
        }
        if (isPartitioned(place, there)) {
            lose(node, to, data, Drop.PARTITION);
            return;
        }
        long leavesNs = link.bitsPerSecond() == 0 ? nowNs : home.link().upNs(nowNs, data.length, link);
        if (leavesNs < 0) {
            lose(node, to, data, Drop.QUEUE);
            return;
        }
        Drop lost = lost(home, link);
        if (lost != null) {
            lose(node, to, data, lost);
            return;
        }
        applyRules(socket, place, there, from, to, data, leavesNs + pathNs(link, place, there, lossRandom));
    }

    private @Nullable Drop lost(NetworkSite home, LinkModel link) {
        if (inBurst(home, link) && lossRandom.nextDouble() < link.burst().lossWhenBad()) {
            return Drop.BURST;
        }
        return link.loss() > 0 && lossRandom.nextDouble() < link.loss() ? Drop.LOSS : null;
    }

    /** Returns whether a site's link is in its bad state. */
    boolean inBurst(NetworkSite home, LinkModel link) {
        LinkModel.Burst burst = link.burst();
        return !burst.good().isZero() && home.link().inBurst(simulator.nowNs(), burst, streams);
    }

    private void applyRules(
            SimSocket socket,
            NetworkSite here,
            NetworkSite there,
            Endpoint from,
            Endpoint to,
            byte[] data,
            long arrivesNs) {
        SimNode<?, ?> node = socket.node;
        if (faults.isEmpty()) {
            scheduleArrival(node, from, to, data, arrivesNs);
        } else {
            FaultInjector.Outcome outcome = faults.apply(
                    new Rule.Packet(
                            simulator.nowNs(),
                            here.number,
                            there.number,
                            from,
                            to,
                            data,
                            socket.quic != null,
                            faults.random()),
                    /* udp= */ true);
            if (outcome.dropped() || outcome.reset()) {
                lose(node, to, data, Drop.RULE);
                return;
            }
            for (int copy = 0; copy < outcome.copies(); copy++) {
                byte[] payload = copy == 0 ? outcome.data() : outcome.data().clone();
                scheduleArrival(node, from, to, payload, arrivesNs + outcome.delayNs() + copy * DUPLICATE_GAP_NS);
            }
        }
        LinkModel link = node.host.site.model(model);
        if (link.duplication() > 0 && lossRandom.nextDouble() < link.duplication()) {
            scheduleArrival(node, from, to, data.clone(), arrivesNs + pathNs(link, here, there, lossRandom));
        }
    }

    private void scheduleArrival(SimNode<?, ?> node, Endpoint from, Endpoint to, byte[] data, long arrivesNs) {
        simulator.schedule(arrivesNs, new InFlight(node, from, to, data, false));
    }

    /**
     * Returns the latency of a pair of sites plus jitter. The latency is derived from a hash of the pair, so no table
     * of pairs is needed.
     */
    long pathNs(LinkModel link, NetworkSite one, NetworkSite other, SplittableRandom draws) {
        long base = baseNs(link, one, other);
        long jitter = one == other ? 0 : link.jitter().toNanos();
        return jitter == 0 ? base : base + (long) (draws.nextDouble() * jitter);
    }

    /** Returns the one-way latency between two sites, without jitter. */
    long baseNs(LinkModel link, NetworkSite one, NetworkSite other) {
        if (one == other) {
            return LOCAL_NS;
        }
        long low = Math.min(one.number, other.number);
        long high = Math.max(one.number, other.number);
        return link.latency().draw(new SplittableRandom(streams.hash(LATENCY, low, high)));
    }

    /** Handles a datagram at the end of its path, where a limited downlink adds another queue. */
    void arrive(InFlight flight) {
        AddressOwner target = routes.internet(flight.to());
        if (target == null) {
            lose(flight.sender(), flight.to(), flight.data(), Drop.UNREACHABLE);
            return;
        }
        NetworkSite there = PacketRouter.outermostSite(target);
        LinkModel link = there.model(model);
        if (link.downBitsPerSecond() > 0 && !flight.queued()) {
            long done = there.link().downNs(simulator.nowNs(), flight.data().length, link);
            if (done < 0) {
                lose(flight.sender(), flight.to(), flight.data(), Drop.QUEUE);
            } else {
                simulator.schedule(
                        done, new InFlight(flight.sender(), flight.from(), flight.to(), flight.data(), true));
            }
            return;
        }
        inwards(flight.sender(), target, flight.from(), flight.to(), flight.data(), false);
    }

    /** Passes a datagram through the receiver's NATs, outermost first, to the host. */
    private void inwards(
            SimNode<?, ?> sender, AddressOwner target, Endpoint from, Endpoint to, byte[] data, boolean local) {
        PacketRouter.Destination landing = routes.in(simulator.nowNs(), PacketType.DATAGRAM, target, from, to);
        if (landing == null) {
            lose(sender, to, data, Drop.NAT_IN);
        } else if (local) {
            locally(sender, landing.host(), from, landing.to(), data);
        } else {
            deliver(sender, landing.host(), from, landing.to(), data);
        }
    }

    private void locally(SimNode<?, ?> sender, SimHost host, Endpoint from, Endpoint to, byte[] data) {
        simulator.schedule(simulator.nowNs() + LOCAL_NS, new Arrival(sender, host, from, to, data));
    }

    void arrive(Arrival arrival) {
        deliver(arrival.sender(), arrival.host(), arrival.from(), arrival.to(), arrival.data());
    }

    private void deliver(SimNode<?, ?> sender, SimHost host, Endpoint from, Endpoint to, byte[] data) {
        if (host.misses(sender.host)) {
            lose(sender, to, data, Drop.PARTITION);
            return;
        }
        SimSocket socket = host.at(to);
        if (socket == null) {
            lose(sender, to, data, Drop.PORT_CLOSED);
            return;
        }
        if (socket.quic == null && data.length > socket.node.datagramBytesMax) {
            lose(sender, to, data, Drop.MTU);
            return;
        }
        delivered++;
        IpAddress ip = from.ip();
        simulator
                .trace()
                .on(host)
                .event(simulator.nowNs(), Simulator.ARRIVAL, socket.node.number, data, ip.low(), from.port());
        if (socket.quic == null) {
            socket.node.receive(socket.number, from, data);
        } else {
            socket.quic.accept(from, data);
        }
        host.report(Step.RECEIVE, Step.UDP);
    }
}
