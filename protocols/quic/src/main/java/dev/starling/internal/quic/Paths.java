package dev.starling.internal.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.quic.wire.TransportParameters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows a client to new addresses (RFC 9000 §9). It tracks the active path, the last validated one, and the latest others. */
public final class Paths {
    private static final int PATHS_MAX = 3;

    /** Validation is outside congestion control, so this rate limits the challenges to which a connection responds. */
    private static final int CHALLENGES_PER_SECOND = 20;

    final List<Path> all = new ArrayList<>(1);
    public Path active;

    private final QuicConnection connection;
    private final TokenBucket rate = TokenBucket.perSecond(CHALLENGES_PER_SECOND, CHALLENGES_PER_SECOND);

    /** The path to return to if the active one fails its validation. */
    private Path fallback;

    /** The IP address that the congestion state describes. */
    private IpAddress measured;

    /** The local address of a client that the congestion state describes, if the driver knows it. */
    private @Nullable IpAddress source;

    private long lastLocalId;
    private boolean migrationDisabled;

    Paths(QuicConnection connection, Path first) {
        this.connection = connection;
        all.add(first);
        active = first;
        fallback = first;
        measured = first.address.ip();
        source = connection.client ? connection.endpoint.driver.sourceFor(first.address) : null;
    }

    void onParameters(TransportParameters remote) {
        migrationDisabled = remote.get(TransportParameters.Opaque.DISABLE_ACTIVE_MIGRATION) != null;
    }

    @Nullable
    Path find(Endpoint address) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).address.equals(address)) {
                return all.get(i);
            }
        }
        return null;
    }

    /** Adds the source of an authentic packet. If the client has kept its connection ID, as in a NAT rebinding, so does the server. */
    Path add(Endpoint address, long localId, int datagramBytes) {
        if (all.size() == PATHS_MAX) {
            remove(all.stream()
                    .filter(path -> !path.equals(active) && !path.equals(fallback))
                    .findFirst()
                    .orElseThrow());
        }
        Path path = new Path(address, localId == lastLocalId ? active.remoteId : connection.remoteIds.take(), false);
        path.onReceived(datagramBytes);
        all.add(path);
        return path;
    }

    private void remove(Path path) {
        all.remove(path);
        if (all.stream().noneMatch(other -> other.remoteId.equals(path.remoteId))) {
            connection.remoteIds.retire(path.remoteId);
        }
    }

    /** Handles the highest-numbered non-probing packet, whose path becomes the active one. */
    void onLatestPacket(Path path, long localId, long nowNs) {
        lastLocalId = localId;
        if (path.equals(active)) {
            return;
        }
        long probeTimeoutNs = connection.recovery.probeTimeoutNs();
        // If an attacker has forwarded a copy of the packet, the response on the old path moves the connection back
        // (§9.3.3). This needs no rate limit, because a path has one validation at a time.
        active.validate(probeTimeoutNs, nowNs);
        if (!path.equals(fallback)) {
            path.validate(probeTimeoutNs, nowNs);
        }
        active = path;
        connection.endpoint.driver.count(QuicCounter.MIGRATIONS);
        settle();
    }

    void onChallenge(Path path, long data, long nowNs) {
        if (rate.take(1, nowNs)) {
            path.onChallenge(data);
            if (connection.client) {
                followLocalAddress();
            }
        }
    }

    /**
     * Forgets the old path if the system has moved a client to another address (RFC 9000 §9.2 and §9.4). A server challenges each new
     * address. If only a NAT has changed it, the path is likely the same.
     */
    private void followLocalAddress() {
        IpAddress current = connection.endpoint.driver.sourceFor(active.address);
        if (current == null || current.equals(source)) {
            return;
        }
        source = current;
        connection.endpoint.driver.count(QuicCounter.MIGRATIONS);
        if (!connection.migrate()) {
            connection.recovery.restart();
        }
    }

    /** Handles a PATH_RESPONSE, which may arrive on any path. */
    void onResponse(long data, long nowNs) {
        all.forEach(path -> path.onResponse(data, nowNs));
        settle();
    }

    private void settle() {
        if (active.validated && !active.isValidating()) {
            fallback = active;
        }
        if (active.validated && !active.address.ip().equals(measured)) {
            measured = active.address.ip();
            connection.recovery.restart();
        }
    }

    /** Replaces the IDs that a NEW_CONNECTION_ID frame has retired. A server also leaves the client's first ID, which has no reset token. */
    void onNewId() {
        RemoteIds ids = connection.remoteIds;
        if (!connection.client && !ids.first.retired && ids.hasUnused()) {
            ids.retire(ids.first);
        }
        for (Path path : all) {
            if (path.remoteId.retired) {
                path.remoteId = ids.take();
            }
        }
    }

    boolean migrateLocally() {
        if (migrationDisabled || !connection.remoteIds.hasUnused()) {
            return false;
        }
        connection.remoteIds.retire(active.remoteId);
        active.remoteId = connection.remoteIds.take();
        connection.recovery.restart();
        return true;
    }

    void onTime(long nowNs) {
        for (int i = all.size() - 1; i >= 0; i--) {
            Path path = all.get(i);
            if (path.pollFailure(nowNs) && !path.equals(fallback)) {
                active = path.equals(active) ? fallback : active;
                remove(path);
                settle();
            }
        }
    }

    long deadlineNs() {
        long nextNs = Env.NEVER;
        for (int i = 0; i < all.size(); i++) {
            nextNs = Math.min(nextNs, all.get(i).deadlineNs());
        }
        return nextNs;
    }
}
