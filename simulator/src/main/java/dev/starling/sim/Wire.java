package dev.starling.sim;

import dev.starling.core.Endpoint;
import dev.starling.sim.chance.Streams;
import dev.starling.sim.tcp.Segment;
import dev.starling.sim.tcp.TcpConnection;
import dev.starling.sim.tcp.TcpNumbers;
import dev.starling.sim.tcp.TcpPlace;
import dev.starling.sim.tcp.TcpWire;
import dev.starling.sim.time.VirtualTime;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Delivers TCP segments over the same NATs, links, partitions and rules as datagrams. A lost segment is reported to its
 * sender.
 */
final class Wire implements TcpWire {
    /** The time slice that one stream gets on a limited uplink before another has its turn. */
    private static final long TURN_NS = 5_000_000;

    private final Simulator simulator;
    private final Network network;
    private final Routes routes;
    private final SplittableRandom fates;
    private final long[] lost = new long[Drop.values().length];
    private TcpModel model = TcpModel.LINUX;
    private TcpNumbers numbers = model.numbers();

    Wire(Simulator simulator, Network network, Routes routes, Streams streams) {
        this.simulator = simulator;
        this.network = network;
        this.routes = routes;
        fates = streams.of("segments", 0);
    }

    /** Returns the host of a connection endpoint, which is always a host of this network. */
    private static Host host(TcpPlace place) {
        return place instanceof Host.Quic(Host host) ? host : (Host) place;
    }

    @Override
    public VirtualTime time() {
        return simulator.time();
    }

    @Override
    public TcpNumbers model() {
        return numbers;
    }

    TcpModel hosts() {
        return model;
    }

    void hosts(TcpModel value) {
        model = value;
        numbers = value.numbers();
    }

    /** Returns the number of segments and flights lost so far for the given reason. */
    long lost(Drop reason) {
        return lost[reason.ordinal()];
    }

    @Override
    public int segmentBytes(TcpPlace host) {
        return model.segmentBytes(host(host).site.model(network.model()));
    }

    @Override
    public int flightBytes(TcpPlace host, long wanted) {
        LinkModel link = host(host).site.model(network.model());
        int segment = model.segmentBytes(link);
        long most = Math.min(wanted, model.flightBytes());
        return (int) Math.max(1, Math.min(most, turnBytes(link.bitsPerSecond())) / segment) * segment;
    }

    private static long turnBytes(long bitsPerSecond) {
        return bitsPerSecond == 0 ? Long.MAX_VALUE : bitsPerSecond * TURN_NS / 8_000_000_000L;
    }

    @Override
    public long oneWayNs(TcpPlace from, TcpPlace to) {
        Site here = host(from).site;
        return network.baseNs(
                here.model(network.model()), here.place(), host(to).site.place());
    }

    @Override
    public boolean cut(TcpPlace one, TcpPlace other) {
        return network.cut(host(one).site.place(), host(other).site.place());
    }

    @Override
    public long send(Segment segment) {
        long nowNs = simulator.nowNs();
        segment.sentNs = nowNs;
        if (segment.firstSentNs < 0) {
            segment.firstSentNs = nowNs;
        }
        Host host = host(segment.host);
        switch (routes.out(nowNs, passage(segment), host, segment.local, segment.remote)) {
            case Routes.Way.Lost(Drop reason) -> lose(segment, reason, nowNs);
            case Routes.Way.Own(Host own, Endpoint from) -> lands(segment, own, from, segment.remote);
            case Routes.Way.Near(Attachment target, Endpoint from, Endpoint at) -> {
                Routes.Landing landing = routes.in(nowNs, passage(segment), target, from, at);
                if (landing == null) {
                    lose(segment, Drop.NAT_IN, nowNs);
                } else {
                    lands(segment, landing.host(), from, landing.to());
                }
            }
            case Routes.Way.Far(Site place, Endpoint from) -> {
                return onPath(segment, place, from);
            }
        }
        return nowNs;
    }

    private void lands(Segment segment, Host host, Endpoint from, Endpoint to) {
        simulator.schedule(simulator.nowNs() + Network.LOCAL_NS, segment.lands(host, from, to));
    }

    /** Sends a segment from the sender's outermost site to the destination's site. */
    private long onPath(Segment segment, Site here, Endpoint from) {
        long nowNs = simulator.nowNs();
        Site home = host(segment.host).site;
        LinkModel link = home.model(network.model());
        long leavesNs = nowNs;
        if (link.bitsPerSecond() > 0) {
            leavesNs = home.link().upTakes(nowNs, wireBytes(segment, link), link);
            segment.sentNs = leavesNs;
        }
        Attachment target = routes.internet(segment.remote);
        if (target == null) {
            lose(segment, Drop.UNREACHABLE, leavesNs);
            return leavesNs;
        }
        Site there = Routes.place(target);
        if (network.cut(here, there)) {
            lose(segment, Drop.PARTITION, leavesNs);
            return leavesNs;
        }
        long arrivesNs = leavesNs + network.pathNs(link, here, there, fates);
        if (network.faults().none()) {
            scatter(segment, from, arrivesNs);
        } else {
            judged(segment, here, there, from, arrivesNs);
        }
        return leavesNs;
    }

    private int wireBytes(Segment segment, LinkModel link) {
        int each = model.segmentBytes(link);
        int segments = Math.max(1, (segment.length + each - 1) / each);
        return segment.length + segments * TcpModel.HEADER_BYTES;
    }

    private void judged(Segment segment, Site here, Site there, Endpoint from, long arrivesNs) {
        byte[] data = segment.copy();
        Faults.Fate fate = network.faults()
                .judge(new Rule.Passing(
                        simulator.nowNs(),
                        here.number,
                        there.number,
                        from,
                        segment.remote,
                        data,
                        true,
                        network.faults().random()));
        TcpConnection owner = segment.owner;
        if (fate.reset() && owner != null && segment.kind != Segment.Kind.RST) {
            owner.tornDown();
        } else if (fate.dropped()) {
            lose(segment, Drop.RULE, arrivesNs);
        } else {
            if (!Arrays.equals(fate.data(), data)) {
                segment.data(fate.data());
            }
            scatter(segment, from, arrivesNs + fate.delayNs());
        }
    }

    /**
     * Applies loss to each segment of a flight independently. Adjacent segments with the same outcome remain one event.
     */
    private void scatter(Segment flight, Endpoint from, long arrivesNs) {
        Site home = host(flight.host).site;
        LinkModel link = home.model(network.model());
        boolean burst = network.inBurst(home, link);
        double share = burst ? 1 - (1 - link.loss()) * (1 - link.burst().lossWhenBad()) : link.loss();
        if (share == 0) {
            simulator.schedule(arrivesNs, flight.arrives(from));
            return;
        }
        Drop reason = burst ? Drop.BURST : Drop.LOSS;
        int each = model.segmentBytes(link);
        int count = Math.max(1, (flight.length + each - 1) / each);
        int begin = 0;
        boolean missing = fates.nextDouble() < share;
        for (int i = 1; i <= count; i++) {
            boolean next = i < count && fates.nextDouble() < share;
            if (i == count || next != missing) {
                Segment part = flight.part(begin * each, Math.min(i * each, flight.length));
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
    public void arrives(Segment segment) {
        long nowNs = simulator.nowNs();
        Attachment target = routes.internet(segment.to());
        if (target == null) {
            lose(segment, Drop.UNREACHABLE, nowNs);
            return;
        }
        Site there = Routes.place(target);
        LinkModel link = there.model(network.model());
        if (link.downBitsPerSecond() == 0) {
            inwards(segment);
            return;
        }
        int each = model.segmentBytes(link);
        long fits = there.link().downRoom(nowNs, link) / (each + TcpModel.HEADER_BYTES) * each;
        int taken = segment.length == 0 ? 0 : (int) Math.min(segment.length, fits);
        if (taken < segment.length) {
            lose(segment.part(taken, segment.length), Drop.QUEUE, nowNs);
        }
        if (taken > 0 || segment.length == 0) {
            queues(segment.part(0, taken), there, link);
        }
    }

    /** Queues a flight on a limited downlink, which delivers it in parts. */
    private void queues(Segment segment, Site there, LinkModel link) {
        int each = model.segmentBytes(link);
        int turn = Math.clamp(turnBytes(link.downBitsPerSecond()) / each, 1, Short.MAX_VALUE) * each;
        int at = 0;
        do {
            Segment part = segment.part(at, Math.min(segment.length, at + turn));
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
    public void inwards(Segment segment) {
        long nowNs = simulator.nowNs();
        Attachment target = routes.internet(segment.to());
        if (target == null) {
            lose(segment, Drop.UNREACHABLE, nowNs);
            return;
        }
        Routes.Landing landing = routes.in(nowNs, passage(segment), target, segment.from(), segment.to());
        if (landing == null) {
            lose(segment, Drop.NAT_IN, nowNs);
        } else {
            deliver(segment, landing.host(), segment.from(), landing.to());
        }
    }

    /** Delivers a segment to a host. A host that is down does not respond. */
    @Override
    public void deliver(Segment segment, TcpPlace place, Endpoint from, Endpoint to) {
        Host host = host(place);
        if (!host.up()) {
            lose(segment, Drop.UNREACHABLE, simulator.nowNs());
            return;
        }
        simulator
                .trace()
                .event(
                        simulator.nowNs(),
                        Simulator.SEGMENT + segment.kind.ordinal(),
                        host.site.number,
                        segment.data,
                        segment.offset,
                        segment.length,
                        from.ip().low(),
                        from.port());
        (segment.host.datagrams() ? host.quic(this) : host.tcp(this)).receive(segment, from, to);
    }

    private static Passage passage(Segment segment) {
        if (segment.host.datagrams()) {
            return Passage.DATAGRAM;
        }
        return switch (segment.kind) {
            case SYN, SYN_ACK -> Passage.SYN;
            case ACK -> Passage.SEGMENT;
            case DATA -> segment.fin ? Passage.FIN : Passage.SEGMENT;
            case RST -> Passage.RESET;
        };
    }

    /** Returns whether a loss is transient, so that a retransmission can succeed. */
    private static boolean byChance(Drop reason) {
        return switch (reason) {
            case LOSS, BURST, QUEUE, RULE -> true;
            case NO_SOCKET, NAT_OUT, NAT_IN, HAIRPIN, UNREACHABLE, PORT_CLOSED, MTU, PARTITION -> false;
        };
    }

    @Override
    public void loseInQueue(Segment segment) {
        lose(segment, Drop.QUEUE, simulator.nowNs());
    }

    /** Records a loss at a time that may be in the future, and notifies the sender. */
    void lose(Segment segment, Drop reason, long atNs) {
        lost[reason.ordinal()]++;
        simulator.trace().event(simulator.nowNs(), Simulator.LOST + reason.ordinal(), host(segment.host).site.number);
        TcpConnection owner = segment.owner;
        if (owner != null) {
            segment.lostByChance = byChance(reason);
            owner.lost(segment, Math.max(atNs, simulator.nowNs()));
        }
    }
}
