package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.srp.peers.Feeds;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.sending.SendClass;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Choosing the peers that a packet goes to, and sending it there (§9). */
final class Multicast {
    /**
     * Members of a packet's group to which an indexed peer passes a message. Those behind one router often know nobody else
     * who could.
     */
    private static final int MEMBERS_OF_INDEXED = 16;

    /** So many times as many are looked at for those with few connections. */
    private static final int CANDIDATES = 4;

    private final SrpContext context;
    private final Heartbeats heartbeats;
    private final Feeds feeds;
    /** Who gets the own large message that is leaving, without having asked. */
    private List<KnownPeer> unasked = List.of();

    Multicast(SrpContext context, Heartbeats heartbeats, Feeds feeds) {
        this.feeds = feeds;
        this.context = context;
        this.heartbeats = heartbeats;
    }

    /**
     * Sends a packet on, with one hop more, to a few peers.
     *
     * @param ignore endpoints that it came from
     * @param except ids of peers that it is about
     * @return how many it went to
     */
    int send(SrpPacket packet, Collection<Endpoint> ignore, Collection<Bytes> except) {
        return sendTo(packet, targets(packet, ignore, except));
    }

    /**
     * Passes a message on: to those who have chosen us as a feeder, and at random to those who choose none. An indexed peer draws among all,
     * since it may be the only way between parts of the network that feed themselves.
     */
    void relay(SrpPacket packet, Endpoint from) {
        List<KnownPeer> chosen = fed(from);
        boolean all = context.setup.indexed() || !feeds.chooses();
        int spare = context.config.relay().fanout() + 2;
        if (all || context.peers.anyUnchoosing()) {
            for (KnownPeer peer : targets(packet, List.of(from), List.of())) {
                if (!peer.choosesFeeders || (all && !chosen.contains(peer) && (peer.lonely || spare-- > 0))) {
                    chosen.add(peer);
                }
            }
        }
        sendTo(packet, chosen);
    }

    /** Sends a message to some of those who do not find by comparing with us what they lack. */
    void atRandom(SrpPacket packet) {
        if (!feeds.chooses() || context.peers.anyUnchoosing()) {
            List<KnownPeer> chosen = targets(packet, List.of(), List.of());
            chosen.removeIf(peer -> peer.choosesFeeders && feeds.chooses());
            sendTo(packet, chosen);
        }
    }

    /**
     * Where an own message goes: also to peers who have not asked, since we may be nobody's feeder. Those of them who choose feeders are the same for all
     * fragments of a message: one without its predecessors is not passed on, and each further path takes its share of a slow line.
     */
    List<KnownPeer> firstTargets(SrpPacket packet) {
        List<KnownPeer> chosen = fed(null);
        boolean same = packet.index() > 0
                && !(chosen.isEmpty() && unasked.isEmpty())
                && unasked.stream().allMatch(heartbeats::hears);
        if (same) {
            unasked.stream().filter(peer -> !chosen.contains(peer)).forEach(chosen::add);
        }
        int asked = chosen.size();
        int enough = context.config.relay().fanout() + 2;
        for (KnownPeer peer : targets(packet, List.of(), List.of())) {
            boolean wanted = !peer.choosesFeeders || (!same && (peer.indexed || chosen.size() < enough));
            if (wanted && !chosen.contains(peer)) {
                chosen.add(peer);
            }
        }
        if (packet.index() >= 0 && !same) {
            unasked = chosen.stream()
                    .skip(asked)
                    .filter(peer -> peer.choosesFeeders)
                    .toList();
        }
        return chosen;
    }

    private List<KnownPeer> fed(@Nullable Endpoint except) {
        List<KnownPeer> chosen = new ArrayList<>();
        for (KnownPeer peer : feeds.fed()) {
            if (peer.choosesFeeders && !peer.endpoint.equals(except) && heartbeats.hears(peer)) {
                chosen.add(peer);
            }
        }
        return chosen;
    }

    /** As {@link #send}, to chosen peers. */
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
     * Whether the next own packet has somebody to go to without waiting long. The fastest of those who get all packets sets the speed;
     * for a slower one they wait in the queue, and in the end it gets them from others.
     */
    boolean hasRoom(SendClass as) {
        List<KnownPeer> steady = fed(null);
        if (as == SendClass.FRAGMENT) {
            unasked.stream().filter(heartbeats::hears).forEach(steady::add);
        }
        return steady.stream().anyMatch(peer -> !context.isBacklogged(peer, as))
                || context.peers.anyDirect(peer -> (steady.isEmpty() || isDrawnAnew(peer, as))
                        && heartbeats.hears(peer)
                        && !context.isBacklogged(peer, as));
    }

    private static boolean isDrawnAnew(KnownPeer peer, SendClass as) {
        return !peer.choosesFeeders || (peer.indexed && as == SendClass.PUBLISH);
    }

    /** The peers that the next copy of a packet goes to, drawn anew each time. */
    private List<KnownPeer> targets(SrpPacket packet, Collection<Endpoint> ignore, Collection<Bytes> except) {
        SrpConfig.Relay relay = context.config.relay();
        Predicate<KnownPeer> eligible =
                peer -> heartbeats.hears(peer) && !ignore.contains(peer.endpoint) && !except.contains(peer.id);
        List<KnownPeer> chosen = new ArrayList<>(context.peers.draw(relay.fanout(), context.random(), eligible));
        Predicate<KnownPeer> other = peer -> eligible.test(peer) && !chosen.contains(peer);
        if (relay.indexed() && chosen.stream().noneMatch(peer -> peer.indexed)) {
            chosen.addAll(context.peers.drawIndexed(1, context.random(), other));
        }
        if (relay.sameCluster()) {
            List<KnownPeer> same = context.setup.indexed() && packet.type() == SrpType.PUBLISH
                    ? lonelyFirst(context.peers.drawFrom(
                            Groups.idOf(packet), CANDIDATES * MEMBERS_OF_INDEXED, context.random(), other))
                    : context.peers.drawFrom(Groups.idOf(packet), 1, context.random(), other);
            chosen.addAll(
                    same.isEmpty()
                            ? context.peers.draw(
                                    1, context.random(), peer -> peer.isIn(packet.clusterId()) && other.test(peer))
                            : same);
        }
        return chosen;
    }

    /** Members that have few connections get a message from us or late; others get it from each other, too. */
    private static List<KnownPeer> lonelyFirst(List<KnownPeer> members) {
        members.sort(Comparator.comparing(peer -> !peer.lonely));
        return members.size() > MEMBERS_OF_INDEXED ? members.subList(0, MEMBERS_OF_INDEXED) : members;
    }
}
