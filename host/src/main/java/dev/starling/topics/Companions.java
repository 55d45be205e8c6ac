package dev.starling.topics;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds peers for topics that have too few. It queries every {@link Discovery} with exponential backoff and dials the
 * results. Runs on the host's event loop.
 */
final class Companions {
    private static final long SECOND = 1_000_000_000L;
    private static final long LONGEST_NS = 60 * SECOND;
    private static final Duration DIAL_WITHIN = Duration.ofSeconds(30);
    private static final int DIALS_MAX = 16;
    /** The prefix of discovery names, as in go-libp2p, so that its peers and Starling's find each other. */
    private static final String PREFIX = "floodsub:";

    private final ProtocolHost host;
    private final int enough;
    private final ToIntFunction<String> present;
    private final List<Discovery> ways = new ArrayList<>();
    /** The fallback for topics without any peer. The peers that it returns may not be in the topic. */
    private final Discovery strangers;

    /** The next lookup time and the following backoff of each topic. */
    private final Map<String, Next> topics = new LinkedHashMap<>();

    private final Set<PeerId> dialed = new HashSet<>();
    private LinkLoop.@Nullable Timer timer;

    private record Next(long atNs, long thenNs) {}

    /**
     * Creates the finder for one host.
     *
     * @param enough the number of neighbours in a topic at which no more are dialed
     * @param present returns the number of neighbours in a topic
     */
    Companions(ProtocolHost host, int enough, ToIntFunction<String> present) {
        strangers = new KnownPeers(host);
        this.host = host;
        this.enough = enough;
        this.present = present;
    }

    void begin() {
        timer = host.home().timer(this::look);
    }

    void by(Discovery way) {
        ways.add(way);
        soon();
    }

    void join(String topic) {
        topics.put(topic, new Next(host.home().nowNs(), SECOND));
        schedule();
    }

    void leave(String topic) {
        if (topics.remove(topic) != null) {
            ways.forEach(way -> way.leave(PREFIX + topic));
        }
    }

    /** Resets all backoffs, because a new lookup may now find more peers. */
    void soon() {
        long nowNs = host.home().nowNs();
        topics.replaceAll((topic, next) -> new Next(nowNs, SECOND));
        schedule();
    }

    void end() {
        List.copyOf(topics.keySet()).forEach(this::leave);
        schedule();
    }

    private void schedule() {
        LinkLoop.Timer next = timer;
        if (next != null) {
            next.at(topics.values().stream().mapToLong(Next::atNs).min().orElse(Env.NEVER));
        }
    }

    private void look() {
        long nowNs = host.home().nowNs();
        topics.replaceAll((topic, next) -> {
            if (next.atNs > nowNs) {
                return next;
            }
            // Run discovery even with enough neighbours, so that later peers can find this one.
            ways.forEach(way -> way.look(PREFIX + topic, peer -> found(topic, peer)));
            if (present.applyAsInt(topic) == 0) {
                strangers.look(PREFIX + topic, peer -> found(topic, peer));
            }
            return new Next(nowNs + next.thenNs, Math.min(2 * next.thenNs, LONGEST_NS));
        });
        schedule();
    }

    private void found(String topic, PeerId peer) {
        if (topics.containsKey(topic) && present.applyAsInt(topic) < enough) {
            dial(peer);
        }
    }

    /** Dials a peer. An existing connection is reused. */
    void dial(PeerId peer) {
        if (dialed.size() >= DIALS_MAX) {
            host.count("gossip-peers-not-dialed");
        } else if (!peer.equals(host.identity().peerId()) && dialed.add(peer)) {
            host.connect(peer, List.of(), DIAL_WITHIN, new ProtocolHost.Answer() {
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
