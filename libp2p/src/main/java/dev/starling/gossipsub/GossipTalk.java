package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sends and handles the gossip control messages IHAVE, IWANT and IDONTWANT. */
final class GossipTalk {
    /**
     * The size up to which responses to IWANT are batched into one RPC. rust-libp2p does not accept much larger RPCs.
     */
    private static final int ANSWER_BYTES = 60_000;

    private final GossipContext context;
    private final GossipConfig.Gossip config;
    private final GossipConfig.Limits limits;
    /** The peers whose counters or IDONTWANT entries the heartbeat has to reset or expire. */
    private final Set<Neighbour> talkative = new LinkedHashSet<>();

    GossipTalk(GossipContext context) {
        this.context = context;
        config = context.config.gossip();
        limits = context.config.limits();
    }

    private boolean counts(Neighbour peer) {
        if (peer.score() >= context.config.scoring().thresholds().gossip()) {
            return true;
        }
        context.count(GossipCount.GOSSIP_OF_LOW_SCORE);
        return false;
    }

    // ---- IHAVE

    /** Handles IHAVE by requesting the messages that we have not seen. */
    void onHaving(Neighbour peer, List<Rpc.Having> all) {
        if (all.isEmpty() || !counts(peer)) {
            return;
        }
        context.count(GossipCount.IHAVE_RECEIVED, all.size());
        talkative.add(peer);
        if (peer.ihaves++ >= limits.havingMax() || peer.asked >= limits.idsMax()) {
            context.count(GossipCount.TOO_MANY);
            return;
        }
        // Maps each id to the form in which it was received, because the peer may not understand another form.
        Map<Bytes, Bytes> unknown = new LinkedHashMap<>();
        for (Rpc.Having having : all) {
            TopicState topic = context.topics.get(having.topic());
            if (topic != null && topic.joined) {
                for (Bytes said : having.ids()) {
                    Bytes id = read(peer, topic, said);
                    if (!context.seen.has(id)) {
                        unknown.put(id, said);
                    }
                }
            }
        }
        List<Bytes> ids = context.first(new ArrayList<>(unknown.keySet()), limits.idsMax() - peer.asked);
        if (!ids.isEmpty()) {
            peer.asked += ids.size();
            context.count(GossipCount.IWANT_SENT);
            context.tell(peer).asking(ids.stream().map(unknown::get).toList(), limits.controlBytes());
            context.promises.add(ids.getFirst(), peer, context.nowNs() + config.promiseNs());
        }
    }

    /** Converts a received id to the canonical form, and records the peer's format for the ids that we send to it. */
    private static Bytes read(Neighbour peer, TopicState topic, Bytes said) {
        if (!topic.rules.hasDefaultIds()) {
            return said;
        }
        Bytes id = IdForm.read(said);
        if (!id.equals(said) || peer.form != IdForm.PEER_ID) {
            peer.form = IdForm.in(said);
        }
        return id;
    }

    /** Converts an id whose topic is unknown. An id that is in the seen cache is used as it is. */
    private Bytes read(Bytes said) {
        return context.seen.has(said) ? said : IdForm.read(said);
    }

    private static Bytes write(Neighbour peer, TopicState topic, Bytes id, GossipMessage message) {
        return topic.rules.hasDefaultIds() ? peer.form.write(id, message) : id;
    }

    /** Sends IHAVE for recent messages to a random selection of non-mesh peers. */
    void gossip(TopicState topic) {
        List<MessageCache.Kept> told = context.cache.isEmpty() ? List.of() : context.cache.told(topic.name);
        if (told.isEmpty()) {
            return;
        }
        List<Neighbour> listeners = new ArrayList<>();
        for (Neighbour peer : topic.subscribers) {
            if (peer.version.hasMesh()
                    && !topic.mesh.contains(peer)
                    && !topic.fanout.contains(peer)
                    && !context.isExplicit(peer)
                    && peer.score() >= context.config.scoring().thresholds().gossip()) {
                listeners.add(peer);
            }
        }
        Map<IdForm, List<Bytes>> byForm = new EnumMap<>(IdForm.class);
        int most = Math.max(config.peers(), (int) (config.share() * listeners.size()));
        for (Neighbour peer : context.first(listeners, most)) {
            List<Bytes> ids = byForm.computeIfAbsent(peer.form, form -> {
                List<Bytes> written = new ArrayList<>(told.size());
                told.forEach(kept -> written.add(write(peer, topic, kept.id, kept.message)));
                return written;
            });
            // If there are too many ids, each peer gets a different sample, so that together they cover all messages.
            List<Bytes> some = ids.size() <= limits.idsMax() ? ids : context.first(ids, limits.idsMax());
            context.count(GossipCount.IHAVE_SENT);
            context.tell(peer).having(topic.name, some, limits.controlBytes());
        }
    }

    // ---- IWANT

    /** Handles IWANT by sending the requested messages, each a limited number of times. */
    void onAsked(Neighbour peer, List<Bytes> ids) {
        if (ids.isEmpty() || !counts(peer)) {
            return;
        }
        context.count(GossipCount.IWANT_RECEIVED);
        talkative.add(peer);
        if (peer.iwants++ >= limits.havingMax()) {
            context.count(GossipCount.TOO_MANY);
            return;
        }
        List<GossipMessage> found = new ArrayList<>(ids.size());
        int bytes = 0;
        for (Bytes said : ids) {
            Bytes id = read(said);
            MessageCache.Kept kept = context.cache.get(id);
            if (kept == null || peer.unwanted.containsKey(id)) {
                continue;
            }
            if (kept.answer(peer) > config.answers()) {
                context.count(GossipCount.ASKED_TOO_OFTEN);
                continue;
            }
            int length = kept.message.encoded().length();
            if (bytes + length > ANSWER_BYTES && !found.isEmpty()) {
                answer(peer, found);
                bytes = 0;
            }
            found.add(kept.message);
            bytes += length;
        }
        if (!found.isEmpty()) {
            answer(peer, found);
        }
    }

    private void answer(Neighbour peer, List<GossipMessage> messages) {
        context.count(GossipCount.IWANT_ANSWERED, messages.size());
        context.send(List.of(peer), Frames.of(messages), GossipOutput.Weight.MESSAGE);
        messages.clear();
    }

    // ---- IDONTWANT

    /** Handles IDONTWANT by recording that the peer needs no copies of these messages. */
    void onUnwanted(Neighbour peer, List<Bytes> ids, long tick) {
        if (ids.isEmpty()) {
            return;
        }
        context.count(GossipCount.IDONTWANT_RECEIVED);
        talkative.add(peer);
        for (Bytes said : ids) {
            if (peer.unwantedIds++ >= limits.unwantedMax()) {
                context.count(GossipCount.TOO_MANY);
                return;
            }
            Bytes id = read(said);
            if (!id.equals(said)) {
                peer.form = IdForm.in(said);
            }
            peer.unwanted.put(id, tick);
        }
    }

    /** Sends IDONTWANT for a large message to the mesh, so that those peers do not send duplicates. */
    void announce(TopicState topic, Bytes id, GossipMessage message, @Nullable Neighbour from) {
        if (message.content().length() < config.announceBytes()) {
            return;
        }
        Map<IdForm, List<Neighbour>> byForm = new EnumMap<>(IdForm.class);
        for (Neighbour peer : topic.mesh) {
            if (peer != from && peer.version.hasIDontWant()) {
                byForm.computeIfAbsent(peer.form, form -> new ArrayList<>()).add(peer);
            }
        }
        byForm.forEach((form, peers) -> {
            context.count(GossipCount.IDONTWANT_SENT, peers.size());
            context.send(
                    peers, Unsaid.unwanted(write(peers.getFirst(), topic, id, message)), GossipOutput.Weight.GOSSIP);
        });
    }

    // ---- heartbeat

    void beat(long tick) {
        for (Neighbour peer : context.promises.broken(context.nowNs())) {
            context.count(GossipCount.PROMISE_BROKEN);
            peer.standing.misdeed(1);
        }
        talkative.removeIf(peer -> {
            peer.ihaves = 0;
            peer.asked = 0;
            peer.iwants = 0;
            peer.unwantedIds = 0;
            peer.unwanted.values().removeIf(since -> tick - since >= config.windows());
            return peer.unwanted.isEmpty();
        });
    }

    void gone(Neighbour peer) {
        talkative.remove(peer);
    }
}
