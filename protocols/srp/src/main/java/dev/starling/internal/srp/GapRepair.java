package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.srp.cache.PacketOrigin;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Requests missing packets whose existence is known because other packets link to them by previousId or nextId. The
 * peer that sent the link is asked first, then other neighbours. Starling peers are asked by QUERY. Reference peers are
 * asked by SYNC, because a QUERY would modify their cached packet (§10 S).
 */
final class GapRepair {
    private static final int ID_LENGTH = 32;
    private static final int GAPS_MAX = 4096;
    private static final int REQUESTS_PER_TICK_MAX = 128;
    /** The delays before the successive requests. The first one allows for a packet that is still spreading. */
    private static final long[] DELAYS_NS = {SrpTiming.SPREAD_NS, 700 * MS, 1500 * MS, 4000 * MS};

    /** The delay before the first request for a gap that a requested packet has revealed. */
    private static final long NEXT_GAP_DELAY_NS = 100 * MS;

    private static final class Gap {
        final @Nullable Endpoint source;
        int tries;
        long nextNs;

        Gap(@Nullable Endpoint source, long nextNs) {
            this.source = source;
            this.nextNs = nextNs;
        }
    }

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final PublishHandler publishHandler;
    private final CacheSynchronizer cacheSync;
    private final QueryHandler queries;
    private final Map<Bytes, Gap> gaps = new LinkedHashMap<>();
    private long nextNs = Env.NEVER;

    GapRepair(
            SrpContext context,
            PingHandler pingHandler,
            PublishHandler publishHandler,
            CacheSynchronizer cacheSync,
            QueryHandler queries) {
        this.context = context;
        this.pingHandler = pingHandler;
        this.publishHandler = publishHandler;
        this.cacheSync = cacheSync;
        this.queries = queries;
    }

    /**
     * Closes the gap of a packet that has arrived, and records the gaps that its links reveal. For a joined group, all
     * links are followed. For other groups only the links between fragments are, so that the message can be cached
     * completely for other peers.
     */
    void onPacket(SrpPacket packet, PacketOrigin origin) {
        boolean asked = gaps.remove(packet.packetId()) != null;
        if (!context.config.repair().gaps()) {
            if (asked && packet.index() >= 0) {
                // The application requested the whole message, not only its head.
                addGap(packet.nextId(), origin.from(), 0);
            }
            return;
        }
        boolean read = context.groups.joined(packet);
        // After a requested packet no others are in flight, so there is no reordering to wait for.
        long delayNs = origin.live() ? DELAYS_NS[0] : NEXT_GAP_DELAY_NS;
        if (read || packet.index() > 0) {
            addGap(context.followedBy(packet), origin.from(), delayNs);
        }
        if ((read || packet.index() >= 0) && !publishHandler.isNextBuffered(packet)) {
            addGap(packet.nextId(), origin.from(), delayNs);
        }
    }

    private void addGap(Bytes packetId, @Nullable Endpoint from, long delayNs) {
        if (packetId.length() != ID_LENGTH
                || !SrpPacket.isSet(packetId)
                || gaps.containsKey(packetId)
                || publishHandler.knows(packetId)) {
            return;
        }
        if (gaps.size() >= GAPS_MAX) {
            context.reject(SrpRejection.TABLE_FULL, "gaps");
            context.reached(SrpLimit.REPAIRS, GAPS_MAX);
            return;
        }
        gaps.put(packetId, new Gap(from, context.now() + delayNs));
        nextNs = Math.min(nextNs, context.now() + delayNs);
    }

    /** Requests a message immediately on behalf of the application. */
    void fetch(Bytes messageId) {
        Bytes packetId = publishHandler.firstMissing(messageId);
        if (packetId.length() == ID_LENGTH && !publishHandler.knows(packetId) && gaps.size() < GAPS_MAX) {
            gaps.put(packetId, new Gap(null, context.now()));
            nextNs = context.now();
        }
    }

    long deadlineNs() {
        return nextNs;
    }

    void tick() {
        long now = context.now();
        if (now < nextNs) {
            return;
        }
        gaps.entrySet().removeIf(gap -> gap.getValue().tries >= DELAYS_NS.length || publishHandler.knows(gap.getKey()));
        nextNs = Env.NEVER;
        int asked = 0;
        for (Map.Entry<Bytes, Gap> each : gaps.entrySet()) {
            Gap gap = each.getValue();
            if (gap.nextNs <= now && asked < REQUESTS_PER_TICK_MAX) {
                asked++;
                request(each.getKey(), gap);
                gap.tries++;
                gap.nextNs = now + DELAYS_NS[Math.min(gap.tries, DELAYS_NS.length - 1)];
            }
            nextNs = Math.min(nextNs, Math.max(gap.nextNs, now + 10 * MS));
        }
    }

    private void request(Bytes packetId, Gap gap) {
        KnownPeer target = gap.tries == 0 && gap.source != null ? context.peers.at(gap.source) : null;
        if (target == null || !pingHandler.alive(target)) {
            List<KnownPeer> neighbours = context.peers.where(pingHandler::alive);
            if (neighbours.isEmpty()) {
                return;
            }
            target = neighbours.get(context.random().nextInt(neighbours.size()));
        }
        if (target.starling) {
            queries.fetch(target, packetId);
        } else {
            cacheSync.requestPacket(target, packetId);
        }
    }
}
