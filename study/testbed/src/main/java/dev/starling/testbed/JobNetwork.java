package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.DatagramTap;
import dev.starling.internal.simulator.Drop;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpType;
import dev.starling.peer.ConnectionGate;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.observe.Cuts;
import dev.starling.testbed.observe.Deliveries;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.observe.Flights;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.Watch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The network among the peers of a job. It maps addresses to peer numbers, reports their messages and enforces cuts.
 * Cuts apply in both worlds: datagrams are dropped at both ends, connections are refused, and the simulator also drops
 * all traffic between the sites.
 */
final class JobNetwork {
    private final World world;
    private final Watch watch;
    private final Deliveries deliveries;
    private final Flights flights;
    private final BankTraffic bankTraffic = new BankTraffic();
    private final Cuts cuts = new Cuts();
    private final Map<Endpoint, Integer> byEndpoint = new ConcurrentHashMap<>();
    /** The peers by the public address of their routers, for symmetric NATs, which use a port for each destination. */
    private final Map<IpAddress, Integer> byRouter = new ConcurrentHashMap<>();
    /** The endpoints of killed peers, to which others keep sending. */
    private final Map<Endpoint, Integer> dead = new ConcurrentHashMap<>();

    private final Map<PeerId, Integer> byPeerId = new ConcurrentHashMap<>();
    private final Map<Bytes, Integer> byId = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> bySite = new HashMap<>();
    private List<Edge> links = List.of();

    JobNetwork(World world, Watch watch, Deliveries deliveries) {
        this.deliveries = deliveries;
        this.world = world;
        this.watch = watch;
        flights = new Flights(watch);
        if (world instanceof SimulatedWorld simulated) {
            SimulatorAccess.simulator(simulated).add(this::judge);
            if (watch.on()) {
                SimulatorAccess.simulator(simulated).onLoss(this::lost);
            }
        }
    }

    private void lost(long nowNs, int fromSite, Endpoint to, byte[] data, Drop reason) {
        Integer from = bySite.get(fromSite);
        Integer other = dead.containsKey(to) && !byEndpoint.containsKey(to) ? dead.get(to) : peerAt(to, data);
        if (from != null && other != null) {
            flights.lost(nowNs, from, other, data, words(reason));
        }
    }

    private static String words(Drop reason) {
        return switch (reason) {
            case LOSS, BURST -> "lost on the way";
            case QUEUE -> "a full queue";
            case NAT_IN, NAT_OUT, HAIRPIN -> "stopped by a NAT";
            case UNREACHABLE, PORT_CLOSED, NO_SOCKET -> "nobody there any more";
            case PARTITION, RULE -> "cut";
            case MTU -> "too large";
        };
    }

    private Rule.Verdict judge(Rule.Packet passing) {
        if (cuts.none()) {
            return Rule.Verdict.PASS;
        }
        Integer from = bySite.get(passing.fromSite());
        Integer to = bySite.get(passing.toSite());
        return from == null || to == null || cuts.passes(from, to) ? Rule.Verdict.PASS : Rule.Verdict.DROP;
    }

    Cuts cuts() {
        return cuts;
    }

    long nowNs() {
        return world.elapsed().toNanos();
    }

    /** Registers a started peer with the address under which others know it. */
    void joined(int number, Peer peer, String address) {
        byPeerId.put(peer.peerId(), number);
        byId.put(peer.srpId(), number);
        if (world instanceof SimulatedWorld simulated) {
            bySite.put(SimulatorAccess.node(simulated, peer).site(), number);
        }
        if (number >= 0) {
            deliveries.joined(number);
        }
        String id = peer.srpId().hex().substring(0, 16);
        watch.saw(new Observation.PeerUp(nowNs(), number, id, address, number < 0 ? "seed" : "peer"));
    }

    /** Associates an endpoint with a peer. */
    void reachable(int number, Endpoint endpoint) {
        byEndpoint.put(endpoint, number);
    }

    /** Associates all ports of an address with a peer. */
    void behindRouter(int number, IpAddress address) {
        byRouter.put(address, number);
    }

    /** Returns the peer at the remote end of a datagram. The one-byte probes of a NAT traversal belong to no peer. */
    private @Nullable Integer peerAt(Endpoint endpoint, byte[] data) {
        Integer known = byEndpoint.get(endpoint);
        return known != null || data.length <= 1 ? known : byRouter.get(endpoint.ip());
    }

    void left(int number) {
        byRouter.values().removeIf(each -> each == number);
        byEndpoint.forEach((endpoint, each) -> {
            if (each == number && watch.on()) {
                dead.put(endpoint, number);
            }
        });
        byEndpoint.values().removeIf(each -> each == number);
        byPeerId.values().removeIf(each -> each == number);
        byId.values().removeIf(each -> each == number);
        bySite.values().removeIf(each -> each == number);
        watch.saw(new Observation.PeerDown(nowNs(), number));
    }

    Optional<Integer> number(PeerId peer) {
        return Optional.ofNullable(byPeerId.get(peer));
    }

    Optional<Integer> number(Bytes id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns a gate that allows a peer's connections unless they cross a cut. */
    ConnectionGate gate(int number) {
        return (remote, peer, outbound) -> cuts.none()
                || peer.flatMap(this::number)
                        .map(other -> cuts.passes(number, other))
                        .orElse(true);
    }

    /** Returns a tap that observes a peer's datagrams and drops those that cross a cut. */
    DatagramTap tap(int number) {
        return new DatagramTap() {
            @Override
            public boolean sends(long nowNs, Endpoint to, byte[] data) {
                Integer other = peerAt(to, data);
                if (other == null) {
                    sentToUnknownEndpoint(nowNs, number, to, data);
                    return true;
                }
                if (cuts.apart(number, other)) {
                    // The destination was a neighbour before the topology changed. The sender detects the loss itself.
                    return false;
                }
                boolean passes = cuts.passes(number, other);
                if (watch.on() && passes) {
                    sent(nowNs, number, other, data);
                } else if (watch.on()) {
                    flights.stopped(
                            nowNs, number, other, kind(number, other, SrpCodec.decode(data)), data.length, "cut");
                }
                return passes;
            }

            @Override
            public boolean receives(long nowNs, Endpoint from, byte[] data) {
                Integer other = peerAt(from, data);
                if (other != null && !cuts.passes(number, other)) {
                    if (watch.on()) {
                        // The datagram was in flight when the link was cut.
                        flights.lost(nowNs, other, number, data, "cut");
                    }
                    return false;
                }
                if (watch.on()) {
                    flights.received(nowNs, Optional.ofNullable(other), number, data);
                }
                return true;
            }
        };
    }

    private void sentToUnknownEndpoint(long nowNs, int from, Endpoint to, byte[] data) {
        Integer was = dead.get(to);
        if (was != null && !cuts.apart(from, was)) {
            flights.stopped(
                    nowNs, from, was, kind(from, was, SrpCodec.decode(data)), data.length, words(Drop.NO_SOCKET));
        }
    }

    private void sent(long nowNs, int from, int to, byte[] data) {
        SrpCodec.Decoded decoded = SrpCodec.decode(data);
        String item = decoded instanceof SrpCodec.Decoded.Ok ok && ok.packet().type() == SrpType.PUBLISH
                ? item(ok.packet().packetId())
                : "";
        flights.sent(nowNs, from, to, kind(from, to, decoded), data, item);
    }

    /** Returns the item name under which observations report a published packet. */
    static String item(Bytes packetId) {
        return packetId.hex().substring(0, 16);
    }

    private String kind(int from, int to, SrpCodec.Decoded decoded) {
        return switch (decoded) {
            case SrpCodec.Decoded.Ok ok
            when ok.packet().type() == SrpType.STREAM ->
                bankTraffic.kind(from, to, ok.packet()).orElse("STREAM");
            case SrpCodec.Decoded.Ok ok -> ok.packet().type().name();
            case SrpCodec.Decoded.Refused refused -> "other";
        };
    }

    /** Reports the kind of a payload that a peer's bank is about to send over SRP. */
    void bankSends(int from, Bytes to, String kind, int bytes) {
        if (watch.on()) {
            number(to).ifPresent(other -> bankTraffic.announce(from, other, kind, bytes));
        }
    }

    /** Reports that a peer has written a complete message to another. */
    void messageSent(int from, PeerId to, String kind, byte[] content) {
        if (watch.on()) {
            number(to).ifPresent(other -> flights.sent(nowNs(), from, other, kind, content, ""));
        }
    }

    /** Reports that a peer has forwarded a published item to another. */
    void itemForwarded(int from, PeerId to, String item, byte[] content) {
        if (watch.on()) {
            number(to).ifPresent(other -> flights.sent(nowNs(), from, other, "MESSAGE", content, item));
        }
    }

    /** Reports that a peer has read a complete message. */
    void messageReceived(int number, PeerId from, byte[] content) {
        if (watch.on()) {
            flights.received(nowNs(), number(from), number, content);
        }
    }

    /**
     * Reports a publication.
     *
     * @param atNs the time of publication, which may be in the past if the item's name became known later
     */
    void published(int number, String item, String text, long atNs) {
        Observation.Published published = new Observation.Published(atNs, number, item, text);
        deliveries.published(published);
        watch.saw(published);
    }

    void delivered(int number, String item) {
        Observation.Delivered delivered = new Observation.Delivered(nowNs(), number, item);
        deliveries.delivered(delivered);
        watch.saw(delivered);
    }

    /**
     * Sets the current links and reports the changes since the last call.
     *
     * @param now the links, sorted and without duplicates
     */
    synchronized void links(List<Edge> now) {
        long nowNs = nowNs();
        int old = 0;
        for (Edge edge : now) {
            while (old < links.size() && links.get(old).compareTo(edge) < 0) {
                gone(nowNs, links.get(old++));
            }
            if (old < links.size() && links.get(old).equals(edge)) {
                old++;
            } else {
                watch.saw(new Observation.LinkUp(nowNs, edge.low(), edge.high()));
            }
        }
        while (old < links.size()) {
            gone(nowNs, links.get(old++));
        }
        links = now;
    }

    private void gone(long nowNs, Edge edge) {
        watch.saw(new Observation.LinkDown(nowNs, edge.low(), edge.high()));
    }
}
