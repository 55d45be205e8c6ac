package dev.starling.turn;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.tables.ExpiringMap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client's channels to its peers. They are renewed as long as they are used, since a server forgets whom a client may talk to. */
final class Channels {
    /** To one peer. What is to be sent waits until the server has agreed. */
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

        /** As UDP does, what is too much is lost. */
        void keep(byte[] data) {
            if (waiting.size() < WAITING_MAX) {
                waiting.add(data);
            }
        }

        /** Returns what has waited. */
        List<byte[]> open(long nowNs) {
            open = true;
            renewNs = nowNs + RENEW_NS;
            List<byte[]> out = List.copyOf(waiting);
            waiting.clear();
            return out;
        }
    }

    /** A permission lives for 300 s (RFC 8656 §9). */
    private static final long RENEW_NS = 240_000_000_000L;

    /** A server keeps a binding for ten minutes, and number and peer stay together for five more (RFC 8656 §12). */
    private static final long RESTS_NS = 900_000_000_000L;

    private static final int PEERS_MAX = 1024;
    private static final int NUMBERS = Turn.CHANNEL_MAX - Turn.CHANNEL_MIN + 1;

    private final Map<Endpoint, Channel> byPeer = new LinkedHashMap<>();
    private final Map<Integer, Channel> byNumber = new HashMap<>();
    /** The numbers of channels that have ended here; there is room for all. */
    private final ExpiringMap<Endpoint, Integer> resting = new ExpiringMap<>(NUMBERS);

    private final BitSet taken = new BitSet();

    Channels() {}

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

    /** With the number that this peer had of late, or one that no other had; null where there are too many. */
    @Nullable
    Channel add(Endpoint peer, long nowNs) {
        resting.expire(nowNs).forEach(left -> taken.clear(left.value() - Turn.CHANNEL_MIN));
        if (byPeer.size() >= PEERS_MAX) {
            return null;
        }
        Integer before = resting.remove(peer, nowNs);
        int number = before == null ? Turn.CHANNEL_MIN + taken.nextClearBit(0) : before;
        if (number > Turn.CHANNEL_MAX) {
            return null;
        }
        taken.set(number - Turn.CHANNEL_MIN);
        Channel added = new Channel(number, peer, nowNs);
        byPeer.put(peer, added);
        byNumber.put(number, added);
        return added;
    }

    void remove(Endpoint peer, long nowNs) {
        Channel gone = byPeer.remove(peer);
        if (gone != null) {
            byNumber.remove(gone.number);
            resting.put(peer, gone.number, nowNs + RESTS_NS);
        }
    }

    /** Whose channels are to be renewed now; those that nobody has used since the last time end. */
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
