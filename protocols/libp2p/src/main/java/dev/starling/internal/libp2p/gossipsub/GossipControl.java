package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.libp2p.GossipMessage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sends and handles the gossip control messages IHAVE, IWANT and IDONTWANT. */
final class GossipControl {
    /**
     * The size up to which responses to IWANT are batched into one RPC. rust-libp2p does not accept much larger RPCs.
     */
    private static final int BATCH_BYTES = 60_000;

    private final GossipContext context;
    private final GossipConfig.Gossip config;
    private final GossipConfig.Limits limits;
    /** The peers whose counters or IDONTWANT entries the heartbeat has to reset or expire. */
    private final Set<GossipPeer> activePeers = new LinkedHashSet<>();

    GossipControl(GossipContext context) {
        this.context = context;
        config = context.config.gossip();
        limits = context.config.limits();
    }

    private boolean passesGossipThreshold(GossipPeer peer) {
        if (peer.ownScore() >= context.config.scoring().thresholds().gossip()) {
            return true;
        }
        context.count(GossipCount.GOSSIP_OF_LOW_SCORE);
        return false;
    }

    // ---- IHAVE

    /** Handles IHAVE by requesting the messages that we have not seen. */
    void onIHave(GossipPeer peer, List<Rpc.IHave> all) {
        if (all.isEmpty() || !passesGossipThreshold(peer)) {
            return;
        }
        context.count(GossipCount.IHAVE_RECEIVED, all.size());
        activePeers.add(peer);
        if (peer.ihaves++ >= limits.ihaveMax() || peer.requestedIds >= limits.idsMax()) {
            context.count(GossipCount.TOO_MANY);
            return;
        }
        // Maps each id to the form in which it was received, because the peer may not understand another form.
        Map<Bytes, Bytes> unknown = new LinkedHashMap<>();
        for (Rpc.IHave ihave : all) {
            TopicState topic = context.topics.get(ihave.topic());
            if (topic != null && topic.joined) {
                for (Bytes wireId : ihave.ids()) {
                    Bytes id = read(peer, topic, wireId);
                    if (!context.seen.has(id)) {
                        unknown.put(id, wireId);
                    }
                }
            }
        }
        List<Bytes> ids = context.sample(new ArrayList<>(unknown.keySet()), limits.idsMax() - peer.requestedIds);
        if (!ids.isEmpty()) {
            peer.requestedIds += ids.size();
            context.count(GossipCount.IWANT_SENT);
            context.control(peer).iwant(ids.stream().map(unknown::get).toList(), limits.controlBytes());
            context.promises.add(ids.getFirst(), peer, context.nowNs() + config.iwantFollowupNs());
        }
    }

    /** Converts a received id to the canonical form, and records the peer's format for the ids that we send to it. */
    private static Bytes read(GossipPeer peer, TopicState topic, Bytes wireId) {
        if (!topic.rules.hasDefaultIds()) {
            return wireId;
        }
        Bytes id = IdForm.read(wireId);
        if (!id.equals(wireId) || peer.form != IdForm.PEER_ID) {
            peer.form = IdForm.detect(wireId);
        }
        return id;
    }

    /** Converts an id whose topic is unknown. An id that is in the seen cache is used as it is. */
    private Bytes read(Bytes wireId) {
        return context.seen.has(wireId) ? wireId : IdForm.read(wireId);
    }

    private static Bytes write(GossipPeer peer, TopicState topic, Bytes id, GossipMessage message) {
        return topic.rules.hasDefaultIds() ? peer.form.write(id, message) : id;
    }

    /** Sends IHAVE for recent messages to a random selection of non-mesh peers. */
    void emitGossip(TopicState topic, List<MessageCache.CachedMessage> recent) {
        if (recent.isEmpty()) {
            return;
        }
        List<GossipPeer> candidates = new ArrayList<>();
        for (GossipPeer peer : topic.subscribers) {
            if (peer.version.hasMesh()
                    && !topic.mesh.contains(peer)
                    && !topic.fanout.contains(peer)
                    && !context.isExplicit(peer)
                    && peer.ownScore() >= context.config.scoring().thresholds().gossip()) {
                candidates.add(peer);
            }
        }
        Map<IdForm, List<Bytes>> byForm = new EnumMap<>(IdForm.class);
        int targetCount = Math.max(config.degreeLazy(), (int) (config.factor() * candidates.size()));
        for (GossipPeer peer : context.sample(candidates, targetCount)) {
            List<Bytes> ids = byForm.computeIfAbsent(peer.form, form -> {
                List<Bytes> written = new ArrayList<>(recent.size());
                recent.forEach(cached -> written.add(write(peer, topic, cached.id, cached.message)));
                return written;
            });
            // If there are too many ids, each peer gets a different sample, so that together they cover all messages.
            List<Bytes> some = ids.size() <= limits.idsMax() ? ids : context.sample(ids, limits.idsMax());
            context.count(GossipCount.IHAVE_SENT);
            context.control(peer).ihave(topic.name, some, limits.controlBytes());
        }
    }

    // ---- IWANT

    /** Handles IWANT by sending the requested messages, each a limited number of times. */
    void onIWant(GossipPeer peer, List<Bytes> ids) {
        if (ids.isEmpty() || !passesGossipThreshold(peer)) {
            return;
        }
        context.count(GossipCount.IWANT_RECEIVED);
        activePeers.add(peer);
        if (peer.iwants++ >= limits.ihaveMax()) {
            context.count(GossipCount.TOO_MANY);
            return;
        }
        List<GossipMessage> found = new ArrayList<>(ids.size());
        int bytes = 0;
        for (Bytes wireId : ids) {
            Bytes id = read(wireId);
            MessageCache.CachedMessage cached = context.cache.get(id);
            if (cached == null || peer.unwanted.containsKey(id)) {
                continue;
            }
            if (cached.countRequest(peer) > config.retransmissionsMax()) {
                context.count(GossipCount.ASKED_TOO_OFTEN);
                continue;
            }
            int length = cached.message.encoded().length();
            if (bytes + length > BATCH_BYTES && !found.isEmpty()) {
                sendMessages(peer, found);
                bytes = 0;
            }
            found.add(cached.message);
            bytes += length;
        }
        if (!found.isEmpty()) {
            sendMessages(peer, found);
        }
    }

    private void sendMessages(GossipPeer peer, List<GossipMessage> messages) {
        context.count(GossipCount.IWANT_ANSWERED, messages.size());
        context.send(List.of(peer), Frames.of(messages), GossipOutput.Weight.MESSAGE);
        messages.clear();
    }

    // ---- IDONTWANT

    /** Handles IDONTWANT by recording that the peer needs no copies of these messages. */
    void onIDontWant(GossipPeer peer, List<Bytes> ids, long tick) {
        if (ids.isEmpty()) {
            return;
        }
        context.count(GossipCount.IDONTWANT_RECEIVED);
        activePeers.add(peer);
        for (Bytes wireId : ids) {
            if (peer.unwantedIds++ >= limits.idontwantMax()) {
                context.count(GossipCount.TOO_MANY);
                return;
            }
            Bytes id = read(wireId);
            if (!id.equals(wireId)) {
                peer.form = IdForm.detect(wireId);
            }
            peer.unwanted.put(id, tick);
        }
    }

    /** Sends IDONTWANT for a large message to the mesh, so that those peers do not send duplicates. */
    void sendIDontWant(TopicState topic, Bytes id, GossipMessage message, @Nullable GossipPeer from) {
        if (message.content().length() < config.idontwantThresholdBytes()) {
            return;
        }
        Map<IdForm, List<GossipPeer>> byForm = new EnumMap<>(IdForm.class);
        for (GossipPeer peer : topic.mesh) {
            if (peer != from && peer.version.hasIDontWant()) {
                byForm.computeIfAbsent(peer.form, form -> new ArrayList<>()).add(peer);
            }
        }
        byForm.forEach((form, peers) -> {
            context.count(GossipCount.IDONTWANT_SENT, peers.size());
            context.send(
                    peers,
                    PendingControl.idontwant(write(peers.getFirst(), topic, id, message)),
                    GossipOutput.Weight.GOSSIP);
        });
    }

    // ---- heartbeat

    void heartbeat(long tick) {
        for (GossipPeer peer : context.promises.takeBroken(context.nowNs())) {
            context.count(GossipCount.PROMISE_BROKEN);
            peer.peerScore.penalize(1);
        }
        activePeers.removeIf(peer -> {
            peer.ihaves = 0;
            peer.requestedIds = 0;
            peer.iwants = 0;
            peer.unwantedIds = 0;
            peer.unwanted.values().removeIf(since -> tick - since >= config.historyLength());
            return peer.unwanted.isEmpty();
        });
    }

    void removePeer(GossipPeer peer) {
        activePeers.remove(peer);
    }
}
