package dev.starling.turn;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.tables.ExpiringMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An address that is lent to a client, and whom it talks to from there (RFC 8656 §5). */
final class Allocation {
    private static final long SECOND = 1_000_000_000L;
    private static final long PERMISSION_NS = 300 * SECOND;
    private static final long CHANNEL_NS = 600 * SECOND;

    final Client client;
    final Gate.User user;
    /** Of the request that made it, which may be repeated. */
    final Bytes transaction;
    /** The number of the socket that is lent. */
    final int socket;
    /** What others see. */
    final Endpoint relayed;
    /** When it was lent, in milliseconds since 1970. */
    long sinceMs;
    /** For the next port, where that was asked for. */
    Optional<Bytes> token = Optional.empty();

    private final int peersMax;
    private final ExpiringMap<IpAddress, Boolean> permitted;
    private final ExpiringMap<Integer, Endpoint> peers;
    private final ExpiringMap<Endpoint, Integer> channels;

    Allocation(Client client, Gate.User user, Bytes transaction, int socket, Endpoint relayed, int peersMax) {
        this.client = client;
        this.user = user;
        this.transaction = transaction;
        this.socket = socket;
        this.relayed = relayed;
        this.peersMax = peersMax;
        permitted = new ExpiringMap<>(peersMax);
        peers = new ExpiringMap<>(peersMax);
        channels = new ExpiringMap<>(peersMax);
    }

    boolean isPermitted(IpAddress peer, long nowNs) {
        return permitted.contains(peer, nowNs);
    }

    /** Lets datagrams of an address in, and ours out to it; false where there are too many. */
    boolean permit(IpAddress peer, long nowNs) {
        permitted.expire(nowNs);
        if (!permitted.contains(peer, nowNs) && permitted.size() >= peersMax) {
            return false;
        }
        permitted.put(peer, true, nowNs + PERMISSION_NS);
        return true;
    }

    /** Whether a number and a peer can belong together: neither belongs to another one now (§12.2). */
    boolean fit(int channel, Endpoint peer, long nowNs) {
        Endpoint before = peers.get(channel, nowNs);
        Integer number = channels.get(peer, nowNs);
        return (before == null || before.equals(peer)) && (number == null || number == channel);
    }

    /** Gives a peer a number, or goes on with it; false where there are too many. */
    boolean bind(int channel, Endpoint peer, long nowNs) {
        peers.expire(nowNs);
        channels.expire(nowNs);
        if (!peers.contains(channel, nowNs) && peers.size() >= peersMax) {
            return false;
        }
        if (!permit(peer.ip(), nowNs)) {
            return false;
        }
        peers.put(channel, peer, nowNs + CHANNEL_NS);
        channels.put(peer, channel, nowNs + CHANNEL_NS);
        return true;
    }

    @Nullable
    Endpoint peer(int channel, long nowNs) {
        return peers.get(channel, nowNs);
    }

    @Nullable
    Integer channel(Endpoint peer, long nowNs) {
        return channels.get(peer, nowNs);
    }
}
