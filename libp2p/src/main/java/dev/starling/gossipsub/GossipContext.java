package dev.starling.gossipsub;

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
    final Map<PeerId, Neighbour> neighbours = new LinkedHashMap<>();
    final Map<String, TopicState> topics = new LinkedHashMap<>();
    /** The explicit peers, which receive all messages. */
    final Set<PeerId> explicit = new LinkedHashSet<>(0);

    final SeenMessages seen;
    final MessageCache cache;
    final Promises promises = new Promises();

    private final long[] counts = new long[GossipCount.values().length];
    private final Set<Neighbour> toTell = new LinkedHashSet<>();
    private @Nullable Env<? super GossipOutput> env;

    GossipContext(GossipConfig config) {
        this.config = config;
        seen = new SeenMessages(config.limits().seenMax(), config.gossip().seenNs());
        cache = new MessageCache(config.gossip(), config.limits().cacheBytesMax());
    }

    void begin(Env<? super GossipOutput> present) {
        env = present;
    }

    private Env<? super GossipOutput> env() {
        Env<? super GossipOutput> present = env;
        if (present == null) {
            throw new IllegalStateException("the gossip context was used outside of handle()");
        }
        return present;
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

    void count(GossipCount what) {
        count(what, 1);
    }

    void count(GossipCount what, int times) {
        counts[what.ordinal()] += times;
        if (what.isRefusal() && times > 0) {
            out(new GossipOutput.Refused(what));
        }
    }

    long counted(GossipCount what) {
        return counts[what.ordinal()];
    }

    // ---- peer selection

    boolean isExplicit(Neighbour peer) {
        return !explicit.isEmpty() && explicit.contains(peer.id);
    }

    /** Returns a random selection of the peers that match the predicate, up to the given number. */
    List<Neighbour> choose(Collection<Neighbour> from, int most, Predicate<Neighbour> fits) {
        if (most <= 0) {
            return List.of();
        }
        List<Neighbour> found = new ArrayList<>();
        for (Neighbour peer : from) {
            if (fits.test(peer)) {
                found.add(peer);
            }
        }
        return first(found, most);
    }

    /**
     * Returns a random sample of up to the given size. It shuffles the list in place, and the sample is a view of its
     * start.
     */
    <T> List<T> first(List<T> all, int most) {
        int wanted = Math.min(most, all.size());
        for (int i = 0; i < wanted && all.size() > 1; i++) {
            Collections.swap(all, i, i + env().random().nextInt(all.size() - i));
        }
        return all.subList(0, wanted);
    }

    // ---- sending

    /** Returns the peer's pending control messages. {@link #finish} sends them together. */
    Unsaid tell(Neighbour peer) {
        toTell.add(peer);
        return peer.unsaid;
    }

    void send(Collection<Neighbour> to, Bytes frame, GossipOutput.Weight weight) {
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
        if (!toTell.isEmpty()) {
            int bytes = config.limits().controlBytes();
            for (Neighbour peer : toTell) {
                if (neighbours.get(peer.id) == peer) {
                    peer.unsaid.takeFirm(bytes).forEach(frame -> send(List.of(peer), frame, GossipOutput.Weight.FIRM));
                    peer.unsaid
                            .takeGossip(bytes)
                            .forEach(frame -> send(List.of(peer), frame, GossipOutput.Weight.GOSSIP));
                }
            }
            toTell.clear();
        }
        env = null;
    }
}
