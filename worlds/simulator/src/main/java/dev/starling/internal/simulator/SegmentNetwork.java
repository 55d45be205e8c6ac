package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import dev.starling.internal.simulator.link.PacketType;
import dev.starling.internal.simulator.random.RandomStreams;
import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.tcp.TcpConnection;
import dev.starling.internal.simulator.tcp.TcpNetwork;
import dev.starling.internal.simulator.tcp.TcpNode;
import dev.starling.internal.simulator.tcp.TcpParameters;
import dev.starling.internal.simulator.tcp.TcpSegment;
import dev.starling.internal.simulator.time.VirtualTime;
import dev.starling.sim.LinkModel;
import dev.starling.sim.Rule;
import dev.starling.sim.TcpModel;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Delivers TCP segments over the same NATs, links, partitions and rules as datagrams. A lost segment is reported to its
 * sender.
 */
final class SegmentNetwork implements TcpNetwork {
    /** The amount by which a TCP header is larger than a UDP header. */
    private static final int BEYOND_DATAGRAM = 12;

    /** The time slice that one stream gets on a limited uplink before another has its turn. */
    private static final long TURN_NS = 5_000_000;

    private final Simulator simulator;
    private final DatagramNetwork network;
    private final PacketRouter routes;
    private final SplittableRandom lossRandom;
    private final long[] lost = new long[Drop.values().length];
    private TcpModel model = TcpModel.LINUX;
    private TcpParameters parameters = parametersOf(model);

    SegmentNetwork(Simulator simulator, DatagramNetwork network, PacketRouter routes, RandomStreams streams) {
        this.simulator = simulator;
        this.network = network;
        this.routes = routes;
        lossRandom = streams.of("segments", 0);
    }

    /** Returns the host of a connection endpoint, which is always a host of this network. */
    private static SimHost host(TcpNode place) {
        return (SimHost) place;
    }

    @Override
    public VirtualTime time() {
        return simulator.time();
    }

    @Override
    public TcpParameters model() {
        return parameters;
    }

    void hosts(TcpModel value) {
        model = value;
        parameters = parametersOf(value);
    }

    /** Returns the number of segments and flights lost so far for the given reason. */
    long lost(Drop reason) {
        return lost[reason.ordinal()];
    }

    @Override
    public int segmentBytes(TcpNode host) {
        return segmentBytesOn(host(host).site.model(network.model()));
    }

    @Override
    public int flightBytes(TcpNode host, long wanted) {
        LinkModel link = host(host).site.model(network.model());
        int segment = segmentBytesOn(link);
        long most = Math.min(wanted, model.flightBytes());
        return (int) Math.max(1, Math.min(most, turnBytes(link.bitsPerSecond())) / segment) * segment;
    }

    private static long turnBytes(long bitsPerSecond) {
        return bitsPerSecond == 0 ? Long.MAX_VALUE : bitsPerSecond * TURN_NS / 8_000_000_000L;
    }

    @Override
    public long oneWayNs(TcpNode from, TcpNode to) {
        NetworkSite here = host(from).site;
        return network.baseNs(
                here.model(network.model()), here.outermost(), host(to).site.outermost());
    }

    @Override
    public boolean isPartitioned(TcpNode one, TcpNode other) {
        return host(one).cutOffFrom(host(other))
                || network.isPartitioned(
                        host(one).site.outermost(), host(other).site.outermost());
    }

    @Override
    public long send(TcpSegment segment) {
        long nowNs = simulator.nowNs();
        segment.sentNs = nowNs;

        if (segment.firstSentNs < 0) {
            segment.firstSentNs = nowNs;
        }
        SimHost host = host(segment.host);
        switch (routes.out(nowNs, packetType(segment), host, segment.local, segment.remote)) {
            case PacketRouter.Route.Lost(Drop reason) -> lose(segment, reason, nowNs);
            case PacketRouter.Route.SameHost(SimHost own, Endpoint from) -> lands(segment, own, from, segment.remote);
            case PacketRouter.Route.Local(AddressOwner target, Endpoint from, Endpoint at) -> {
                PacketRouter.Destination landing = routes.in(nowNs, packetType(segment), target, from, at);
                if (landing == null) {
                    lose(segment, Drop.NAT_IN, nowNs);
                } else {
                    lands(segment, landing.host(), from, landing.to());
                }
            }
            case PacketRouter.Route.Remote(NetworkSite place, Endpoint from) -> {
                return onPath(segment, place, from);
            }
        }
        return nowNs;
    }

    private void lands(TcpSegment segment, SimHost host, Endpoint from, Endpoint to) {
        simulator.schedule(simulator.nowNs() + DatagramNetwork.LOCAL_NS, segment.lands(host, from, to));
    }

    /** Sends a segment from the sender's outermost site to the destination's site. */
    private long onPath(TcpSegment segment, NetworkSite here, Endpoint from) {
        long nowNs = simulator.nowNs();
        NetworkSite home = host(segment.host).site;
        LinkModel link = home.model(network.model());
        long leavesNs = nowNs;
        if (link.bitsPerSecond() > 0) {
            leavesNs = home.link().upFlightNs(nowNs, wireBytes(segment, link), link);
            segment.sentNs = leavesNs;
        }
        AddressOwner target = routes.internet(segment.remote);
        if (target == null) {
            lose(segment, Drop.UNREACHABLE, leavesNs);
            return leavesNs;
        }
        NetworkSite there = PacketRouter.outermostSite(target);
        if (network.isPartitioned(here, there)) {
            lose(segment, Drop.PARTITION, leavesNs);
            return leavesNs;
        }
        long arrivesNs = leavesNs + network.pathNs(link, here, there, lossRandom);
        if (network.faults().isEmpty()) {
            applyLoss(segment, from, arrivesNs);
        } else {
            applyRules(segment, here, there, from, arrivesNs);
        }
        return leavesNs;
    }

    private int wireBytes(TcpSegment segment, LinkModel link) {
        int each = segmentBytesOn(link);
        int segments = Math.max(1, (segment.length + each - 1) / each);
        return segment.length + segments * TcpModel.HEADER_BYTES;
    }

    private void applyRules(TcpSegment segment, NetworkSite here, NetworkSite there, Endpoint from, long arrivesNs) {
        byte[] data = segment.copy();
        FaultInjector.Outcome outcome = network.faults()
                .apply(
                        new Rule.Packet(
                                simulator.nowNs(),
                                here.number,
                                there.number,
                                from,
                                segment.remote,
                                data,
                                true,
                                network.faults().random()),
                        /* udp= */ false);
        TcpConnection owner = segment.owner;
        if (outcome.reset() && owner != null && segment.kind != TcpSegment.Kind.RST) {
            owner.tornDown();
        } else if (outcome.dropped()) {
            lose(segment, Drop.RULE, arrivesNs);
        } else {
            if (!Arrays.equals(outcome.data(), data)) {
                segment.data(outcome.data());
            }
            applyLoss(segment, from, arrivesNs + outcome.delayNs());
        }
    }

    /**
     * Applies loss to each segment of a flight independently. Adjacent segments with the same outcome remain one event.
     */
    private void applyLoss(TcpSegment flight, Endpoint from, long arrivesNs) {
        NetworkSite home = host(flight.host).site;
        LinkModel link = home.model(network.model());
        boolean burst = network.inBurst(home, link);
        double share = burst ? 1 - (1 - link.loss()) * (1 - link.burst().lossWhenBad()) : link.loss();
        if (share == 0) {
            simulator.schedule(arrivesNs, flight.arrives(from));
            return;
        }
        Drop reason = burst ? Drop.BURST : Drop.LOSS;
        int each = segmentBytesOn(link);
        int count = Math.max(1, (flight.length + each - 1) / each);
        int begin = 0;
        boolean missing = lossRandom.nextDouble() < share;
        for (int i = 1; i <= count; i++) {
            boolean next = i < count && lossRandom.nextDouble() < share;
            if (i == count || next != missing) {
                TcpSegment part = flight.part(begin * each, Math.min(i * each, flight.length));
                if (missing) {
                    lose(part, reason, arrivesNs);
                } else {
                    simulator.schedule(arrivesNs, part.arrives(from));
                }
                begin = i;
                missing = next;
            }
        }
    }

    /** Handles a segment at the end of its path, where a limited downlink adds another queue. */
    @Override
    public void arrives(TcpSegment segment) {
        long nowNs = simulator.nowNs();
        AddressOwner target = routes.internet(segment.to());
        if (target == null) {
            lose(segment, Drop.UNREACHABLE, nowNs);
            return;
        }
        NetworkSite there = PacketRouter.outermostSite(target);
        LinkModel link = there.model(network.model());
        if (link.downBitsPerSecond() == 0) {
            inwards(segment);
            return;
        }
        int each = segmentBytesOn(link);
        long fits = there.link().downRoom(nowNs, link) / (each + TcpModel.HEADER_BYTES) * each;
        int taken = segment.length == 0 ? 0 : (int) Math.min(segment.length, fits);
        if (taken < segment.length) {
            lose(segment.part(taken, segment.length), Drop.QUEUE, nowNs);
        }
        if (taken > 0 || segment.length == 0) {
            queueOnDownlink(segment.part(0, taken), there, link);
        }
    }

    /** Queues a flight on a limited downlink, which delivers it in parts. */
    private void queueOnDownlink(TcpSegment segment, NetworkSite there, LinkModel link) {
        int each = segmentBytesOn(link);
        int turn = Math.clamp(turnBytes(link.downBitsPerSecond()) / each, 1, Short.MAX_VALUE) * each;
        int at = 0;
        do {
            TcpSegment part = segment.part(at, Math.min(segment.length, at + turn));
            at += turn;
            long doneNs = there.link().downNs(simulator.nowNs(), wireBytes(part, link), link);
            if (doneNs < 0) {
                lose(part, Drop.QUEUE, simulator.nowNs());
            } else {
                simulator.schedule(doneNs, part.leavesQueue());
            }
        } while (at < segment.length);
    }

    /** Passes a segment through the receiver's NATs. */
    @Override
    public void inwards(TcpSegment segment) {
        long nowNs = simulator.nowNs();
        AddressOwner target = routes.internet(segment.to());
        if (target == null) {
            lose(segment, Drop.UNREACHABLE, nowNs);
            return;
        }
        PacketRouter.Destination landing = routes.in(nowNs, packetType(segment), target, segment.from(), segment.to());
        if (landing == null) {
            lose(segment, Drop.NAT_IN, nowNs);
        } else {
            deliver(segment, landing.host(), segment.from(), landing.to());
        }
    }

    /** Delivers a segment to a host. A host that is down does not respond. */
    @Override
    public void deliver(TcpSegment segment, TcpNode place, Endpoint from, Endpoint to) {
        SimHost host = host(place);
        if (!host.isUp() || host.misses(host(segment.host))) {
            lose(segment, host.isUp() ? Drop.PARTITION : Drop.UNREACHABLE, simulator.nowNs());
            return;
        }
        simulator
                .trace()
                .on(host)
                .event(
                        simulator.nowNs(),
                        Simulator.SEGMENT + segment.kind.ordinal(),
                        host.site.number,
                        segment.data,
                        segment.offset,
                        segment.length,
                        from.ip().low(),
                        from.port());
        host.tcp(this).receive(segment, from, to);
        host.report(Step.RECEIVE, Step.TCP);
    }

    private static PacketType packetType(TcpSegment segment) {
        return switch (segment.kind) {
            case SYN, SYN_ACK -> PacketType.SYN;
            case ACK -> PacketType.SEGMENT;
            case DATA -> segment.fin ? PacketType.FIN : PacketType.SEGMENT;
            case RST -> PacketType.RESET;
        };
    }

    /** Returns whether a loss is transient, so that a retransmission can succeed. */
    private static boolean isTransient(Drop reason) {
        return switch (reason) {
            case LOSS, BURST, QUEUE, RULE -> true;
            case NO_SOCKET, NAT_OUT, NAT_IN, HAIRPIN, UNREACHABLE, PORT_CLOSED, MTU, PARTITION -> false;
        };
    }

    @Override
    public void loseInQueue(TcpSegment segment) {
        lose(segment, Drop.QUEUE, simulator.nowNs());
    }

    /** Records a loss at a time that may be in the future, and notifies the sender. */
    void lose(TcpSegment segment, Drop reason, long atNs) {
        lost[reason.ordinal()]++;
        simulator
                .trace()
                .on(host(segment.host))
                .event(simulator.nowNs(), Simulator.LOST + reason.ordinal(), host(segment.host).site.number);
        TcpConnection owner = segment.owner;
        if (owner != null) {
            segment.lossWasTransient = isTransient(reason);
            owner.lost(segment, Math.max(atNs, simulator.nowNs()));
        }
    }

    /** Returns the payload of a segment on a path with the given model. */
    private int segmentBytesOn(LinkModel link) {
        return Math.max(1, Math.min(model.segmentBytes(), link.mtuBytes() - BEYOND_DATAGRAM));
    }

    private static TcpParameters parametersOf(TcpModel model) {
        return new TcpParameters(
                model.windowBytesMax(),
                model.receiveBytes(),
                model.receiveBytesMax(),
                model.rtoBeyondRtt(),
                model.retransmissionTimeMax(),
                model.synRetries());
    }
}
