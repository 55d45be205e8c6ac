package dev.starling.internal.nat.turn;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.util.FairRate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A TURN allocation: a client's relayed transport address with its permissions and channel bindings (RFC 8656 §5). */
final class Allocation {
    private static final long PERMISSION_NS = 300 * SECOND;
    private static final long CHANNEL_NS = 600 * SECOND;

    final FiveTuple client;
    final Authenticator.User user;
    /** The transaction id of the Allocate request, by which retransmissions are recognized. */
    final Bytes transaction;
    /** The number of the relay socket. */
    final int socket;
    /** The relayed transport address. */
    final Endpoint relayed;
    /** The creation time, in milliseconds since 1970. */
    long sinceMs;
    /** The time of the last relayed datagram, or else of the creation. */
    long usedNs;
    /** Its share of the server's total rate, once it has carried data. */
    FairRate.@Nullable Flow share;
    /** The reservation token for the next port, if one was requested. */
    Optional<Bytes> token = Optional.empty();

    private final int peersMax;
    private final ExpiringMap<IpAddress, Boolean> permitted;
    private final ExpiringMap<Integer, Endpoint> peers;
    private final ExpiringMap<Endpoint, Integer> channels;

    Allocation(
            FiveTuple client, Authenticator.User user, Bytes transaction, int socket, Endpoint relayed, int peersMax) {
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

    /** Installs or refreshes a permission for an IP address. Returns false if there are too many permissions. */
    boolean permit(IpAddress peer, long nowNs) {
        permitted.expire(nowNs);
        if (!permitted.contains(peer, nowNs) && permitted.size() >= peersMax) {
            return false;
        }
        permitted.put(peer, true, nowNs + PERMISSION_NS);
        return true;
    }

    /** Creates or refreshes a channel binding. Returns false if there are too many bindings or permissions. */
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
