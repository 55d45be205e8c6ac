package dev.starling.topics;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds peers for topics that have too few. It queries every {@link Discovery} with exponential backoff and dials the
 * results. Runs on the host's event loop.
 */
final class TopicPeerFinder {
    private static final Backoff BACKOFF = Backoff.exponential(SECOND, 60 * SECOND);
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(30);
    private static final int DIALS_MAX = 16;
    /** The number of peers from the previous lookup that a topic without neighbours dials again. */
    private static final int REDIALS_MAX = 4;
    /** The prefix of discovery names, as in go-libp2p, so that its peers and Starling's find each other. */
    private static final String PREFIX = "floodsub:";

    private final ProtocolHost host;
    private final int targetPeers;
    private final ToIntFunction<String> peerCount;
    private final List<Discovery> sources = new ArrayList<>();
    /** The fallback for topics without any peer. The peers that it returns may not be in the topic. */
    private final Discovery knownPeers;

    /** The next lookup time and the following backoff of each topic. */
    private final Map<String, Schedule> topics = new LinkedHashMap<>();

    private final Set<PeerId> dialed = new HashSet<>();
    /**
     * The peers that the sources have returned for each topic since its last lookup. A source need not repeat them: a
     * rendezvous point, for example, returns only new registrations.
     */
    private final Map<String, Set<PeerId>> lastFound = new LinkedHashMap<>();

    private LinkLoop.@Nullable Timer timer;

    private record Schedule(long atNs, int queries) {}

    /**
     * Creates the finder for one host.
     *
     * @param targetPeers the number of neighbours in a topic at which no more are dialed
     * @param peerCount returns the number of neighbours in a topic
     */
    TopicPeerFinder(ProtocolHost host, int targetPeers, ToIntFunction<String> peerCount) {
        knownPeers = new PeerStoreDiscovery(host);
        this.host = host;
        this.targetPeers = targetPeers;
        this.peerCount = peerCount;
    }

    void begin() {
        timer = host.eventLoop().timer(this::runDueLookups);
    }

    void addSource(Discovery source) {
        sources.add(source);
        resetBackoff();
    }

    void join(String topic) {
        topics.put(topic, new Schedule(host.eventLoop().nowNs(), 0));
        schedule();
    }

    void leave(String topic) {
        lastFound.remove(topic);
        if (topics.remove(topic) != null) {
            sources.forEach(source -> source.leave(PREFIX + topic));
        }
    }

    /** Resets all backoffs, because a new lookup may now find more peers. */
    void resetBackoff() {
        long nowNs = host.eventLoop().nowNs();
        topics.replaceAll((topic, next) -> new Schedule(nowNs, 0));
        schedule();
    }

    void end() {
        List.copyOf(topics.keySet()).forEach(this::leave);
        schedule();
    }

    private void schedule() {
        LinkLoop.Timer next = timer;
        if (next != null) {
            next.at(topics.values().stream().mapToLong(Schedule::atNs).min().orElse(Env.NEVER));
        }
    }

    private void runDueLookups() {
        long nowNs = host.eventLoop().nowNs();
        topics.replaceAll((topic, next) -> {
            if (next.atNs > nowNs) {
                return next;
            }
            Set<PeerId> previous = lastFound.remove(topic);
            // Run discovery even with enough neighbours, so that later peers can find this one.
            sources.forEach(source -> source.look(PREFIX + topic, peer -> discovered(topic, peer)));
            if (peerCount.applyAsInt(topic) == 0) {
                if (previous != null) {
                    previous.forEach(this::dial);
                }
                knownPeers.look(PREFIX + topic, peer -> found(topic, peer));
            }
            return new Schedule(nowNs + BACKOFF.delayNs(next.queries + 1), next.queries + 1);
        });
        schedule();
    }

    private void discovered(String topic, PeerId peer) {
        if (topics.containsKey(topic)) {
            Set<PeerId> peers = lastFound.computeIfAbsent(topic, first -> new LinkedHashSet<>());
            if (peers.size() < REDIALS_MAX) {
                peers.add(peer);
            }
        }
        found(topic, peer);
    }

    private void found(String topic, PeerId peer) {
        if (topics.containsKey(topic) && peerCount.applyAsInt(topic) < targetPeers) {
            dial(peer);
        }
    }

    /** Dials a peer. An existing connection is reused. */
    void dial(PeerId peer) {
        if (dialed.size() >= DIALS_MAX) {
            host.incrementCounter("gossip-peers-not-dialed");
        } else if (!peer.equals(host.identity().peerId()) && dialed.add(peer)) {
            host.connect(peer, List.of(), DIAL_TIMEOUT, new ProtocolHost.Answer() {
                @Override
                public void connected(HostConnection connection) {
                    dialed.remove(peer);
                }

                @Override
                public void failed(PeerException why) {
                    dialed.remove(peer);
                }
            });
        }
    }
}
