package dev.starling.internal.nat.turn;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The channel bindings of a TURN client. They are refreshed as long as they are in use, because the server's
 * permissions expire.
 */
final class ChannelBindings {
    /** The channel to one peer. Outgoing data is queued until the server has confirmed the binding. */
    static final class Channel {
        private static final int WAITING_MAX = 64;

        final int number;
        final Endpoint peer;
        long usedNs;
        private boolean open;
        private long renewNs = Env.NEVER;
        private final List<byte[]> waiting = new ArrayList<>(0);

        Channel(int number, Endpoint peer, long nowNs) {
            this.number = number;
            this.peer = peer;
            usedNs = nowNs;
        }

        boolean isOpen() {
            return open;
        }

        /** Queues a datagram. If the queue is full, the datagram is dropped, as UDP permits. */
        void enqueue(byte[] data) {
            if (waiting.size() < WAITING_MAX) {
                waiting.add(data);
            }
        }

        /** Marks the binding as confirmed, and returns the queued datagrams. */
        List<byte[]> open(long nowNs) {
            open = true;
            renewNs = nowNs + RENEW_NS;
            List<byte[]> out = List.copyOf(waiting);
            waiting.clear();
            return out;
        }
    }

    /** The refresh interval. A permission lasts for 300 s (RFC 8656 §9). */
    private static final long RENEW_NS = 240_000_000_000L;

    /**
     * The time for which an unused channel number is not reassigned. A binding lasts for ten minutes, and the number
     * stays tied to its peer for five more (RFC 8656 §12).
     */
    private static final long QUARANTINE_NS = 900_000_000_000L;

    private static final int PEERS_MAX = 1024;
    private static final int NUMBERS = TurnCodec.CHANNEL_MAX - TurnCodec.CHANNEL_MIN + 1;

    private final Map<Endpoint, Channel> byPeer = new LinkedHashMap<>();
    private final Map<Integer, Channel> byNumber = new HashMap<>();
    /** The numbers of recently removed channels, by peer. The map has room for all channel numbers. */
    private final ExpiringMap<Endpoint, Integer> quarantined = new ExpiringMap<>(NUMBERS);

    private final BitSet taken = new BitSet();

    ChannelBindings() {}

    @Nullable
    Channel of(Endpoint peer) {
        return byPeer.get(peer);
    }

    @Nullable
    Channel of(int number) {
        return byNumber.get(number);
    }

    List<Endpoint> peers() {
        return List.copyOf(byPeer.keySet());
    }

    boolean hasAnyAt(IpAddress ip) {
        return byPeer.keySet().stream().anyMatch(peer -> peer.ip().equals(ip));
    }

    /**
     * Adds a channel with the peer's recent number, or else with an unused one. Returns null if there are too many
     * channels.
     */
    @Nullable
    Channel add(Endpoint peer, long nowNs) {
        quarantined.expire(nowNs).forEach(left -> taken.clear(left.value() - TurnCodec.CHANNEL_MIN));
        if (byPeer.size() >= PEERS_MAX) {
            return null;
        }
        Integer before = quarantined.remove(peer, nowNs);
        int number = before == null ? TurnCodec.CHANNEL_MIN + taken.nextClearBit(0) : before;
        if (number > TurnCodec.CHANNEL_MAX) {
            return null;
        }
        taken.set(number - TurnCodec.CHANNEL_MIN);
        Channel added = new Channel(number, peer, nowNs);
        byPeer.put(peer, added);
        byNumber.put(number, added);
        return added;
    }

    void remove(Endpoint peer, long nowNs) {
        Channel removed = byPeer.remove(peer);
        if (removed != null) {
            byNumber.remove(removed.number);
            quarantined.put(peer, removed.number, nowNs + QUARANTINE_NS);
        }
    }

    /**
     * Returns the peers whose channels are due for a refresh, and removes the channels that have been idle for two
     * refresh intervals.
     */
    List<Endpoint> due(long nowNs) {
        List<Endpoint> due = new ArrayList<>(0);
        for (Channel channel : List.copyOf(byPeer.values())) {
            if (channel.renewNs > nowNs) {
                continue;
            }
            channel.renewNs = Env.NEVER;
            if (nowNs - channel.usedNs > 2 * RENEW_NS) {
                remove(channel.peer, nowNs);
            } else {
                due.add(channel.peer);
            }
        }
        return due;
    }

    long nextNs() {
        long next = Env.NEVER;
        for (Channel channel : byPeer.values()) {
            next = Math.min(next, channel.renewNs);
        }
        return next;
    }

    void clear() {
        byPeer.clear();
        byNumber.clear();
    }
}
