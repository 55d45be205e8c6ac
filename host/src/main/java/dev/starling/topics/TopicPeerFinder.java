package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each topic's overlay connected. It queries every {@link Discovery}, and dials the members that are adjacent on the
 * {@link MemberRing}, and random ones while the topic has too few neighbours. Runs on the host's event loop.
 */
final class TopicPeerFinder implements MemberDialer.Listener {
    /** The prefix of discovery names, as in go-libp2p, so that its peers and Starling's find each other. */
    static final String PREFIX = "floodsub:";

    private static final Backoff BACKOFF = Backoff.exponential(SECOND, MINUTE);
    /** After this many lookups, all topics are looked up at the same time once a minute, so that their requests share packets. */
    private static final int EARLY_LOOKUPS = 6;
    /** The time for which an unreachable member is dialed after a source has reported it. */
    private static final long REPORTED_NS = 2 * MINUTE;
    /** The same for a lost neighbour, if no server can tell whether it is still running. */
    private static final long LOST_NS = 60 * MINUTE;
    /** The age of a topic from which its mesh counts as formed. */
    private static final long SETTLED_NS = 10 * SECOND;

    private static final class Joined {
        final String name;
        final MemberRing ring;
        final long sinceNs;
        int lookups;
        long lookupNs;
        /** The time at which the candidates are next considered for a dial. */
        long checkNs = Env.NEVER;

        Joined(String name, MemberRing ring, long nowNs) {
            this.name = name;
            this.ring = ring;
            sinceNs = nowNs;
            lookupNs = nowNs;
        }
    }

    private final ProtocolHost host;
    private final int targetPeers;
    private final RendezvousClient rendezvous;
    private final List<Discovery> sources = new ArrayList<>();
    /** The fallback for topics without any peer. The peers that it returns may not be in the topic. */
    private final PeerStoreDiscovery knownPeers;

    private final MemberDialer dialer;
    private final Map<String, Joined> topics = new LinkedHashMap<>();
    private LinkLoop.@Nullable Timer timer;
    private long timerNs = Env.NEVER;
    private long roundNs = Long.MIN_VALUE;

    /** @param targetPeers the number of neighbours in a topic from which only adjacent members are dialed */
    TopicPeerFinder(ProtocolHost host, int targetPeers, RendezvousClient rendezvous) {
        this.host = host;
        this.targetPeers = targetPeers;
        this.rendezvous = rendezvous;
        sources.add(rendezvous);
        knownPeers = new PeerStoreDiscovery(host);
        dialer = new MemberDialer(host, this);
    }

    void begin() {
        timer = host.eventLoop().timer(this::runDueWork);
    }

    private long nowNs() {
        return host.eventLoop().nowNs();
    }

    void addSource(Discovery source) {
        sources.add(source);
        resetBackoff();
    }

    void join(String name) {
        leave(name);
        if (topics.isEmpty()) {
            // Multicast DNS does not tell which topics a peer has, and only a connection does.
            InternalHost.of(host).dialLocalPeers();
        }
        topics.put(name, new Joined(name, new MemberRing(host.identity().peerId()), nowNs()));
        wake(nowNs());
    }

    void leave(String name) {
        Joined topic = topics.remove(name);
        if (topic != null) {
            topic.ring.neighbours().forEach(dialer::onNeighbourLost);
            topic.ring.neighbours().forEach(peer -> dialer.release(peer, name));
            topic.ring.candidates().forEach(peer -> dialer.release(peer, name));
            sources.forEach(source -> source.leave(PREFIX + name));
        }
    }

    /** Resets all backoffs, because lookups and dials may now succeed. */
    void resetBackoff() {
        dialer.resetBackoffs();
        for (Joined topic : topics.values()) {
            topic.lookups = 0;
            topic.lookupNs = nowNs();
            checkNow(topic);
        }
    }

    void end() {
        List.copyOf(topics.keySet()).forEach(this::leave);
        dialer.clear();
        if (timer != null) {
            timer.at(Env.NEVER);
        }
    }

    /** Dials a peer once. An existing connection is reused. */
    void dial(PeerId peer) {
        dialer.dial(peer);
    }

    boolean isNeighbour(String name, PeerId peer) {
        Joined topic = topics.get(name);
        return topic != null && topic.ring.isNeighbour(peer);
    }

    /** Returns the number of a topic's known members that are not neighbours. */
    int unreached(String name) {
        Joined topic = topics.get(name);
        return topic == null ? 0 : topic.ring.candidates().size();
    }

    Optional<PeerId> refusingServer(String name) {
        return rendezvous.refusingServer(PREFIX + name);
    }

    // ---- members

    /** Records a new neighbour, and returns whether it may be the only link to a part of the overlay that has a mesh of its own. */
    boolean onNeighbour(String name, PeerId peer) {
        Joined topic = topics.get(name);
        if (topic == null || topic.ring.isNeighbour(peer)) {
            return false;
        }
        topic.ring.addNeighbour(peer);
        dialer.onNeighbour(peer, name);
        return topic.ring.isAdjacent(peer) && nowNs() - topic.sinceNs >= SETTLED_NS;
    }

    /** @param unsubscribed whether the neighbour has left the topic, rather than lost its connection */
    void onNeighbourLost(String name, PeerId peer, boolean unsubscribed) {
        Joined topic = topics.get(name);
        if (topic == null || !topic.ring.isNeighbour(peer)) {
            return;
        }
        topic.ring.removeNeighbour(peer);
        dialer.onNeighbourLost(peer);
        if (unsubscribed) {
            dialer.release(peer, name);
            checkNow(topic);
        } else {
            addCandidate(topic, peer, rendezvous.hasServer() ? REPORTED_NS : LOST_NS);
        }
    }

    private void onFound(String name, PeerId peer) {
        Joined topic = topics.get(name);
        if (topic != null
                && !topic.ring.isNeighbour(peer)
                && !peer.equals(host.identity().peerId())) {
            addCandidate(topic, peer, REPORTED_NS);
        }
    }

    private void addCandidate(Joined topic, PeerId peer, long keptNs) {
        dialer.report(peer, topic.name, keptNs);
        topic.ring
                .addCandidate(peer, host.eventLoop().random())
                .ifPresent(evicted -> dialer.release(evicted, topic.name));
        checkNow(topic);
    }

    @Override
    public void onDialed(String name) {
        Joined topic = topics.get(name);
        if (topic != null) {
            checkNow(topic);
        }
    }

    @Override
    public void onDoubt(String name) {
        rendezvous.refresh(PREFIX + name);
    }

    @Override
    public void onForgotten(String name, PeerId peer) {
        Joined topic = topics.get(name);
        if (topic != null && !topic.ring.isNeighbour(peer)) {
            topic.ring.removeCandidate(peer);
            dialer.release(peer, name);
            // A point reports a member only once for each cookie, and this one may still be running.
            rendezvous.refresh(PREFIX + name);
        }
    }

    // ---- lookups and dials

    private void checkNow(Joined topic) {
        topic.checkNs = nowNs();
        wake(topic.checkNs);
    }

    private void wake(long atNs) {
        if (atNs < timerNs && timer != null) {
            timerNs = atNs;
            timer.at(atNs);
        }
    }

    private void runDueWork() {
        long nowNs = nowNs();
        timerNs = Env.NEVER;
        if (nowNs >= roundNs) {
            roundNs = nowNs + MINUTE;
        }
        boolean needsFallback = false;
        for (Joined topic : List.copyOf(topics.values())) {
            if (nowNs >= topic.lookupNs) {
                lookUp(topic, nowNs);
                // Beside a server, the peer store would only lead to peers that have left.
                needsFallback |= topic.ring.neighbours().isEmpty()
                        && (topic.lookups <= EARLY_LOOKUPS || !rendezvous.hasServer());
            }
            if (nowNs >= topic.checkNs) {
                dialMembers(topic);
            }
            wake(Math.min(topic.lookupNs, topic.checkNs));
        }
        if (needsFallback) {
            knownPeers.look(dialer::dial);
        }
    }

    /** Runs discovery even with enough neighbours, so that later peers can find this one. */
    private void lookUp(Joined topic, long nowNs) {
        topic.lookups = Math.min(topic.lookups + 1, EARLY_LOOKUPS + 1);
        topic.lookupNs = topic.lookups <= EARLY_LOOKUPS ? nowNs + BACKOFF.delayNs(topic.lookups) : roundNs;
        sources.forEach(source -> source.discover(PREFIX + topic.name, peer -> onFound(topic.name, peer)));
    }

    private void dialMembers(Joined topic) {
        topic.checkNs = Env.NEVER;
        dial(topic, topic.ring.gapAfter(), 1);
        dial(topic, topic.ring.gapBefore(), 1);
        int missing = targetPeers - topic.ring.neighbours().size();
        if (missing > 0) {
            List<PeerId> candidates = new ArrayList<>(topic.ring.candidates());
            Collections.shuffle(candidates, host.eventLoop().random());
            candidates.sort((one, other) -> Boolean.compare(dialer.isPromising(other), dialer.isPromising(one)));
            dial(topic, candidates, missing);
        }
    }

    /** Requests dials of the candidates in their order, until enough of them are likely to succeed. */
    private void dial(Joined topic, List<PeerId> candidates, int wanted) {
        int promising = 0;
        for (PeerId peer : candidates) {
            dialer.request(peer);
            topic.checkNs = Math.min(topic.checkNs, dialer.nextChangeNs(peer));
            if (dialer.isPromising(peer) && ++promising == wanted) {
                return;
            }
        }
    }
}
