package dev.starling.internal.srp;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.srp.peers.FeederSelector;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.ReferencePeerQuota;
import dev.starling.internal.srp.sending.SendClass;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Selects the next hops of a packet and sends it to them (§9). */
final class Multicast {
    /**
     * The number of group members to which an indexed peer relays a message. Peers behind the same router often have no
     * other source.
     */
    private static final int MEMBERS_OF_INDEXED = 16;

    /** The factor by which more members are sampled, in order to find those with few connections. */
    private static final int CANDIDATES = 4;

    private final SrpContext context;
    private final Heartbeats heartbeats;
    private final FeederSelector feeds;
    /**
     * The peers that receive the local fragmented message currently being sent without having chosen this peer as a
     * feeder.
     */
    private List<KnownPeer> extraTargets = List.of();

    Multicast(SrpContext context, Heartbeats heartbeats, FeederSelector feeds) {
        this.feeds = feeds;
        this.context = context;
        this.heartbeats = heartbeats;
    }

    /**
     * Sends a packet to a few random peers with its hop count incremented.
     *
     * @param ignore the endpoints from which it came
     * @param except the ids of the peers that it is about
     * @return the number of peers to which it was sent
     */
    int send(SrpPacket packet, Collection<Endpoint> ignore, Collection<Bytes> except) {
        return sendTo(packet, targets(packet, ignore, except));
    }

    /**
     * Relays a message to the peers that chose this peer as a feeder, and to random peers among those that choose no
     * feeders. An indexed peer draws among all peers, because it may be the only link between parts of the network that
     * feed only each other.
     */
    void relay(SrpPacket packet, Endpoint from) {
        List<KnownPeer> chosen = fed(from);
        boolean all = context.setup.indexed() || !feeds.chooses();
        int spare = context.config.relay().fanout() + 2;
        if (all || context.peers.anyWithoutFeeders()) {
            for (KnownPeer peer : targets(packet, List.of(from), List.of())) {
                if (!peer.choosesFeeders
                        || (all && !chosen.contains(peer) && (peer.hasFewConnections || spare-- > 0))) {
                    chosen.add(peer);
                }
            }
        }
        sendTo(packet, chosen);
    }

    /**
     * Sends a message to some random peers, leaving out those that recover missing packets by comparing caches with
     * this peer.
     */
    void sendToRandomPeers(SrpPacket packet) {
        if (!feeds.chooses() || context.peers.anyWithoutFeeders()) {
            List<KnownPeer> chosen = targets(packet, List.of(), List.of());
            chosen.removeIf(peer -> peer.choosesFeeders && feeds.chooses());
            sendTo(packet, chosen);
        }
    }

    /**
     * Returns the first hops of a local packet. They include peers that did not choose this peer as a feeder, because
     * possibly no peer did. Among those, the peers that choose feeders stay the same for all fragments of a message: a
     * fragment without its predecessors is not relayed, and each additional path takes a share of a slow link.
     */
    List<KnownPeer> firstTargets(SrpPacket packet) {
        List<KnownPeer> chosen = fed(null);
        boolean same = packet.index() > 0
                && !(chosen.isEmpty() && extraTargets.isEmpty())
                && extraTargets.stream().allMatch(heartbeats::isResponsive);
        if (same) {
            extraTargets.stream().filter(peer -> !chosen.contains(peer)).forEach(chosen::add);
        }
        int subscriberCount = chosen.size();
        int enough = context.config.relay().fanout() + 2;
        for (KnownPeer peer : targets(packet, List.of(), List.of())) {
            boolean wanted = !peer.choosesFeeders || (!same && (peer.indexed || chosen.size() < enough));
            if (wanted && !chosen.contains(peer)) {
                chosen.add(peer);
            }
        }
        if (packet.index() >= 0 && !same) {
            extraTargets = chosen.stream()
                    .skip(subscriberCount)
                    .filter(peer -> peer.choosesFeeders)
                    .toList();
        }
        return chosen;
    }

    private List<KnownPeer> fed(@Nullable Endpoint except) {
        List<KnownPeer> chosen = new ArrayList<>();
        for (KnownPeer peer : feeds.fed()) {
            if (peer.choosesFeeders && !peer.endpoint.equals(except) && heartbeats.isResponsive(peer)) {
                chosen.add(peer);
            }
        }
        return chosen;
    }

    /** Sends a packet like {@link #send}, but to the given peers. */
    int sendTo(SrpPacket packet, List<KnownPeer> targets) {
        if (targets.isEmpty()) {
            return 0;
        }
        SrpPacket onward = packet.with().hops(packet.hops() + 1).build();
        byte[] data = SrpCodec.encode(onward);
        SendClass priority = classOf(packet);
        int sent = 0;
        for (KnownPeer peer : targets) {
            if (!context.withinQuota(peer, packet)) {
                context.reject(SrpRejection.PEER_QUOTA, peer.endpoint.toString());
                context.reached(SrpLimit.REFERENCE_QUOTA, ReferencePeerQuota.PER_MINUTE);
                continue;
            }
            if (context.send(peer, packet.type(), data, priority)) {
                sent++;
                if (packet.type() == SrpType.PUBLISH) {
                    heartbeats.sent(peer);
                }
            }
        }
        if (sent > 0 && packet.hops() > 0) {
            context.counters.relayed();
        }
        return sent;
    }

    private static SendClass classOf(SrpPacket packet) {
        if (packet.type() != SrpType.PUBLISH) {
            return SendClass.CONTROL;
        }
        return packet.index() < 0 ? SendClass.PUBLISH : SendClass.FRAGMENT;
    }

    /**
     * Returns whether some peer can take the next local packet without a long wait. The fastest of the peers that get
     * every packet sets the rate. For a slower peer the packets wait in the queue, and it eventually gets them from
     * others.
     */
    boolean hasCapacity(SendClass sendClass) {
        List<KnownPeer> steady = fed(null);
        if (sendClass == SendClass.FRAGMENT) {
            extraTargets.stream().filter(heartbeats::isResponsive).forEach(steady::add);
        }
        return steady.stream().anyMatch(peer -> !context.isBacklogged(peer, sendClass))
                || context.peers.anyDirect(peer -> (steady.isEmpty() || isDrawnPerPacket(peer, sendClass))
                        && heartbeats.isResponsive(peer)
                        && !context.isBacklogged(peer, sendClass));
    }

    private static boolean isDrawnPerPacket(KnownPeer peer, SendClass sendClass) {
        return !peer.choosesFeeders || (peer.indexed && sendClass == SendClass.PUBLISH);
    }

    /** Draws the random targets for the next copy of a packet. Each call draws independently. */
    private List<KnownPeer> targets(SrpPacket packet, Collection<Endpoint> ignore, Collection<Bytes> except) {
        SrpConfig.Relay relay = context.config.relay();
        Predicate<KnownPeer> eligible =
                peer -> heartbeats.isResponsive(peer) && !ignore.contains(peer.endpoint) && !except.contains(peer.id);
        List<KnownPeer> chosen = new ArrayList<>(context.peers.draw(relay.fanout(), context.random(), eligible));
        Predicate<KnownPeer> other = peer -> eligible.test(peer) && !chosen.contains(peer);
        if (relay.indexed() && chosen.stream().noneMatch(peer -> peer.indexed)) {
            chosen.addAll(context.peers.drawIndexed(1, context.random(), other));
        }
        if (relay.sameCluster()) {
            List<KnownPeer> same = context.setup.indexed() && packet.type() == SrpType.PUBLISH
                    ? preferFewConnections(context.peers.drawFrom(
                            JoinedGroups.idOf(packet), CANDIDATES * MEMBERS_OF_INDEXED, context.random(), other))
                    : context.peers.drawFrom(JoinedGroups.idOf(packet), 1, context.random(), other);
            chosen.addAll(
                    same.isEmpty()
                            ? context.peers.draw(
                                    1, context.random(), peer -> peer.isIn(packet.clusterId()) && other.test(peer))
                            : same);
        }
        return chosen;
    }

    /**
     * Returns a limited number of members, preferring those with few connections. These would otherwise get a message
     * late, while the others also get it from each other.
     */
    private static List<KnownPeer> preferFewConnections(List<KnownPeer> members) {
        members.sort(Comparator.comparing(peer -> !peer.hasFewConnections));
        return members.size() > MEMBERS_OF_INDEXED ? members.subList(0, MEMBERS_OF_INDEXED) : members;
    }
}
