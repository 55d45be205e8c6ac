package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state that the parts of a {@link GossipMachine} share: peers, topics, caches, and the pending outputs of the
 * current input.
 */
final class GossipContext {
    final GossipConfig config;
    final Map<PeerId, GossipPeer> neighbours = new LinkedHashMap<>();
    final Map<String, TopicState> topics = new LinkedHashMap<>();
    /** The explicit peers, which receive all messages. */
    final Set<PeerId> explicit = new LinkedHashSet<>(0);

    final SeenMessages seen;
    final MessageCache cache;
    final IWantPromises promises = new IWantPromises();

    private final long[] counts = new long[GossipCount.values().length];
    private final Set<GossipPeer> pendingPeers = new LinkedHashSet<>();
    private @Nullable Env<? super GossipOutput> env;

    GossipContext(GossipConfig config) {
        this.config = config;
        seen = new SeenMessages(config.limits().seenMax(), config.gossip().seenTtlNs());
        cache = new MessageCache(config.gossip(), config.limits().cacheBytesMax());
    }

    void begin(Env<? super GossipOutput> current) {
        env = current;
    }

    private Env<? super GossipOutput> env() {
        Env<? super GossipOutput> current = env;
        if (current == null) {
            throw new IllegalStateException("the gossip context was used outside of handle()");
        }
        return current;
    }

    long nowNs() {
        return env().nowNs();
    }

    long epochMs() {
        return env().epochMs();
    }

    void out(GossipOutput output) {
        env().out(output);
    }

    // ---- counters

    void count(GossipCount counter) {
        count(counter, 1);
    }

    void count(GossipCount counter, int times) {
        counts[counter.ordinal()] += times;
        if (counter.isRefusal() && times > 0) {
            out(new GossipOutput.Refused(counter));
        }
    }

    long counted(GossipCount counter) {
        return counts[counter.ordinal()];
    }

    // ---- peer selection

    boolean isExplicit(GossipPeer peer) {
        return !explicit.isEmpty() && explicit.contains(peer.id);
    }

    /** Returns a random selection of the peers that match the predicate, up to the given number. */
    List<GossipPeer> choose(Collection<GossipPeer> from, int max, Predicate<GossipPeer> eligible) {
        if (max <= 0) {
            return List.of();
        }
        List<GossipPeer> found = new ArrayList<>();
        for (GossipPeer peer : from) {
            if (eligible.test(peer)) {
                found.add(peer);
            }
        }
        return sample(found, max);
    }

    /**
     * Returns a random sample of up to the given size. It shuffles the list in place, and the sample is a view of its
     * start.
     */
    <T> List<T> sample(List<T> all, int max) {
        int wanted = Math.min(max, all.size());
        for (int i = 0; i < wanted && all.size() > 1; i++) {
            Collections.swap(all, i, i + env().random().nextInt(all.size() - i));
        }
        return all.subList(0, wanted);
    }

    // ---- sending

    /** Returns the peer's pending control messages. {@link #finish} sends them together. */
    PendingControl control(GossipPeer peer) {
        pendingPeers.add(peer);
        return peer.pendingControl;
    }

    void send(Collection<GossipPeer> to, Bytes frame, GossipOutput.Weight weight) {
        if (!to.isEmpty()) {
            List<PeerId> ids = new ArrayList<>(to.size());
            to.forEach(peer -> ids.add(peer.id));
            count(GossipCount.SENT, to.size());
            count(GossipCount.SENT_BYTES, to.size() * frame.length());
            out(new GossipOutput.Send(ids, frame, weight));
        }
    }

    /** Sends the pending control messages, and ends the handling of the current input. */
    void finish() {
        if (!pendingPeers.isEmpty()) {
            int bytes = config.limits().controlBytes();
            for (GossipPeer peer : pendingPeers) {
                if (neighbours.get(peer.id) == peer) {
                    peer.pendingControl
                            .takeEssential(bytes)
                            .forEach(frame -> send(List.of(peer), frame, GossipOutput.Weight.FIRM));
                    peer.pendingControl
                            .takeGossip(bytes)
                            .forEach(frame -> send(List.of(peer), frame, GossipOutput.Weight.GOSSIP));
                }
            }
            pendingPeers.clear();
        }
        env = null;
    }
}
