package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.host.serving.VerifiedAddresses;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Dials the members of all topics, with one backoff for each member however many topics it is in. It gives up on a member that cannot be
 * reached and that no source has reported for some time. Runs on the host's event loop.
 */
final class MemberDialer {
    /** With its jitter and a dial's timeout, the longest delay lets a healed network merge within two minutes. */
    private static final Backoff BACKOFF = Backoff.exponential(SECOND, 48 * SECOND);

    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(30);
    private static final int DIALS_MAX = 24;
    /** Repeated dials leave room for first ones, which are more likely to succeed. */
    private static final int REDIALS_MAX = 12;
    /** The dials of peers that no topic has reported, which remote peers can cause. */
    private static final int QUEUED_MAX = 64;
    /** The attempts for which the peer store still has a member's verified addresses. */
    private static final int PEER_STORE_ATTEMPTS = 8;
    /** The time in which a first dial is expected to yield a neighbour. Other members are dialed after it. */
    private static final long PROMISING_NS = 3 * SECOND;
    /** A neighbour that is lost sooner continues its backoff, so that a peer at its connection limit is not dialed in a loop. */
    private static final long STABLE_NS = 60 * SECOND;
    /** The age of the latest report at which a failed dial causes a new lookup. */
    private static final long STALE_NS = 45 * SECOND;

    interface Listener {
        /** Called when a dial of one of the topic's members has ended. */
        void onDialed(String topic);

        /** Called when the sources should confirm that one of the topic's members still exists, and where. */
        void onDoubt(String topic);

        /** Called when a topic must drop a candidate. */
        void onForgotten(String topic, PeerId peer);
    }

    private static final class Member {
        final PeerId peer;
        /** The topics in which the member is a candidate or a neighbour. */
        final SequencedSet<String> topics = new LinkedHashSet<>(2);

        /** The addresses at which this host had reached the member before it was lost. */
        List<Multiaddr> verified = List.of();

        int neighbourIn;
        long neighbourSinceNs;
        long reportedNs = Long.MIN_VALUE / 2;
        long keptUntilNs = Long.MIN_VALUE;
        int attempts;
        long requestedNs;
        long nextNs = Long.MIN_VALUE;
        /** Whether a dial is queued or running. */
        boolean busy;

        Member(PeerId peer) {
            this.peer = peer;
        }
    }

    private final ProtocolHost host;
    private final Listener listener;
    private final Map<PeerId, Member> members = new HashMap<>();
    private final Deque<Member> firstDials = new ArrayDeque<>(0);
    private final Deque<Member> redials = new ArrayDeque<>(0);
    private int running;

    MemberDialer(ProtocolHost host, Listener listener) {
        this.host = host;
        this.listener = listener;
    }

    private long nowNs() {
        return host.eventLoop().nowNs();
    }

    /** Records evidence that a peer is in a topic. A member that cannot be reached is dialed for at least {@code keptNs}. */
    void report(PeerId peer, String topic, long keptNs) {
        Member member = members.computeIfAbsent(peer, Member::new);
        member.topics.add(topic);
        member.reportedNs = nowNs();
        member.keptUntilNs = Math.max(member.keptUntilNs, nowNs() + keptNs);
    }

    /** Records that a topic no longer has a peer as a candidate or a neighbour. */
    void release(PeerId peer, String topic) {
        Member member = members.get(peer);
        if (member != null && member.topics.remove(topic)) {
            removeIfUnused(member);
        }
    }

    private void removeIfUnused(Member member) {
        if (member.topics.isEmpty() && !member.busy) {
            members.remove(member.peer);
        }
    }

    void onNeighbour(PeerId peer, String topic) {
        Member member = members.computeIfAbsent(peer, Member::new);
        member.topics.add(topic);
        if (member.neighbourIn++ == 0) {
            member.neighbourSinceNs = nowNs();
        }
    }

    void onNeighbourLost(PeerId peer) {
        Member member = members.get(peer);
        if (member != null && --member.neighbourIn == 0) {
            member.attempts = nowNs() - member.neighbourSinceNs >= STABLE_NS ? 0 : member.attempts;
            member.nextNs = nowNs()
                    + BACKOFF.jitteredDelayNs(member.attempts, host.eventLoop().random());
        }
    }

    /** Ends all backoffs, because the network has changed. */
    void resetBackoffs() {
        for (Member member : members.values()) {
            member.attempts = member.busy ? 1 : 0;
            member.nextNs = Long.MIN_VALUE;
        }
    }

    /** Dials a candidate unless it is being dialed or in its backoff. */
    void request(PeerId peer) {
        Member member = members.get(peer);
        if (member != null && !member.busy && nowNs() >= member.nextNs) {
            enqueue(member);
        }
    }

    /** Dials a peer once, whether or not it is a member of a topic. */
    void dial(PeerId peer) {
        if (firstDials.size() >= QUEUED_MAX) {
            host.incrementCounter("gossip-peers-not-dialed");
        } else if (!peer.equals(host.identity().peerId())) {
            members.computeIfAbsent(peer, Member::new);
            request(peer);
        }
    }

    /** Returns whether a candidate is likely to become a neighbour at any moment. */
    boolean isPromising(PeerId peer) {
        Member member = members.get(peer);
        return member != null && member.attempts == 1 && nowNs() - member.requestedNs < PROMISING_NS;
    }

    /** Returns when {@link #request} or {@link #isPromising} next changes its result, other than by the end of a dial. */
    long nextChangeNs(PeerId peer) {
        Member member = members.get(peer);
        if (member == null) {
            return Env.NEVER;
        }
        long retryNs = member.busy ? Env.NEVER : member.nextNs;
        return isPromising(peer) ? Math.min(retryNs, member.requestedNs + PROMISING_NS) : retryNs;
    }

    private void enqueue(Member member) {
        member.busy = true;
        member.requestedNs = nowNs();
        (member.attempts++ == 0 ? firstDials : redials).add(member);
        startDials();
    }

    private void startDials() {
        while (running < DIALS_MAX && !firstDials.isEmpty()) {
            start(firstDials.remove());
        }
        while (running < REDIALS_MAX && !redials.isEmpty()) {
            start(redials.remove());
        }
    }

    private void start(Member member) {
        running++;
        if (member.attempts == 2) {
            VerifiedAddresses.of(host, member.peer, addresses -> member.verified = addresses);
        }
        List<Multiaddr> known = member.attempts > PEER_STORE_ATTEMPTS ? member.verified : List.of();
        host.connect(member.peer, known, DIAL_TIMEOUT, new ProtocolHost.ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                onEnd(member, /* reached= */ true);
            }

            @Override
            public void failed(PeerException cause) {
                onEnd(member, /* reached= */ false);
            }
        });
    }

    private void onEnd(Member member, boolean reached) {
        running--;
        member.busy = false;
        member.nextNs = nowNs()
                + BACKOFF.jitteredDelayNs(member.attempts, host.eventLoop().random());
        List<String> topics = List.copyOf(member.topics);
        if (!reached && !topics.isEmpty() && nowNs() - member.reportedNs >= STALE_NS) {
            // One topic speaks for all. They take turns, because the member may have left some of them.
            member.topics.addLast(topics.getFirst());
            listener.onDoubt(topics.getFirst());
        }
        // A member that was reached but does not subscribe has left the topic.
        boolean useless = !reached || member.attempts > 2;
        if (useless && nowNs() >= member.keptUntilNs) {
            topics.forEach(topic -> listener.onForgotten(topic, member.peer));
        }
        topics.forEach(listener::onDialed);
        removeIfUnused(member);
        startDials();
    }

    /** Starts no further dial. */
    void clear() {
        firstDials.clear();
        redials.clear();
    }
}
