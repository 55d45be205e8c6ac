package dev.starling.internal.libp2p.resources;

import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.resources.ResourceScope.Kind;
import dev.starling.internal.libp2p.resources.Resources.Priority;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The resource scope of one connection. Call {@link #attribute} once the peer is authenticated, then open streams, and
 * finally call {@link #release}, which is allowed at any time. Streams and memory are released separately, and remain
 * counted until then.
 */
public final class ConnectionScope implements AutoCloseable {
    /** The scopes in which the connection is counted. Without a peer, it counts as transient. */
    private record Parents(
            ResourceScope system,
            ResourceScope transients,
            @Nullable PeerScope peerScope) {}

    /** The peer's scope, with a reference held in its table. */
    private record PeerScope(PeerId peer, ResourceScope scope) {}

    private static final AtomicReferenceFieldUpdater<ConnectionScope, @Nullable Parents> PARENTS =
            AtomicReferenceFieldUpdater.newUpdater(ConnectionScope.class, Parents.class, "parents");

    private final Resources resources;
    private final boolean inbound;
    private final ResourceScope own;
    private volatile @Nullable Parents parents;

    ConnectionScope(Resources resources, boolean inbound, ResourceScope system, ResourceScope transients) {
        this.resources = resources;
        this.inbound = inbound;
        own = new ResourceScope("connection", resources.limits().connection());
        parents = new Parents(system, transients, null);
    }

    /**
     * Moves the connection from the transient scope to the scope of its authenticated peer. Memory that it reserved
     * earlier stays in the transient scope until it is released.
     *
     * @return empty on success, or the refusal; in that case nothing has changed, and the caller must close the
     *     connection
     * @throws IllegalStateException if the connection already has a peer
     */
    public Optional<Refusal> attribute(PeerId peer) {
        Parents before = parents;
        if (before == null) {
            return Optional.of(released());
        }
        if (before.peerScope != null) {
            throw new IllegalStateException("the connection is already attributed to " + before.peerScope.peer);
        }
        boolean moves = before.system == resources.allowedSystem && !resources.allowed(peer);
        ResourceScope system = moves ? resources.system : before.system;
        Refusal refusal = moves ? system.add(Kind.CONNECTIONS, inbound) : null;
        if (refusal != null) {
            return Optional.of(resources.count(refusal));
        }
        ResourceScope scope = resources.peers.acquire(peer);
        refusal = scope.add(Kind.CONNECTIONS, inbound);
        Parents after =
                new Parents(system, moves ? resources.transients : before.transients, new PeerScope(peer, scope));
        if (refusal == null && PARENTS.compareAndSet(this, before, after)) {
            before.transients.remove(Kind.CONNECTIONS, inbound);
            if (moves) {
                before.system.remove(Kind.CONNECTIONS, inbound);
            }
            return Optional.empty();
        }
        if (refusal == null) {
            scope.remove(Kind.CONNECTIONS, inbound);
        }
        resources.peers.release(peer);
        if (moves) {
            system.remove(Kind.CONNECTIONS, inbound);
        }
        return Optional.of(refusal == null ? released() : resources.count(refusal));
    }

    private static Refusal released() {
        return new Refusal("connection", "released", 0, 1, 0);
    }

    /**
     * Reserves a stream whose protocol is not known yet.
     *
     * @throws IllegalStateException if the connection has no peer yet
     */
    public Reserved<StreamScope> openStream(boolean inboundStream) {
        Parents now = parents;
        if (now == null) {
            return new Reserved.Refused<>(released());
        }
        if (now.peerScope == null) {
            throw new IllegalStateException("cannot open a stream before the connection is attributed to a peer");
        }
        ResourceScope scope = resources.peers.acquire(now.peerScope.peer);
        ResourceScope[] chain = {own, scope, now.system, now.transients};
        for (int i = 0; i < chain.length; i++) {
            Refusal refusal = chain[i].add(Kind.STREAMS, inboundStream);
            if (refusal != null) {
                for (int k = 0; k < i; k++) {
                    chain[k].remove(Kind.STREAMS, inboundStream);
                }
                resources.peers.release(now.peerScope.peer);
                return resources.refused(refusal);
            }
        }
        return new Reserved.Granted<>(new StreamScope(resources, now.peerScope.peer, inboundStream, chain));
    }

    /** Reserves memory for the connection itself, such as the buffers of its layers, in bytes. */
    public Reserved<Reservation> reserveMemory(long bytes, Priority priority) {
        Parents now = parents;
        if (now == null) {
            return new Reserved.Refused<>(released());
        }
        ResourceScope owner = now.peerScope == null ? now.transients : now.peerScope.scope;
        return Reservation.of(resources, new ResourceScope[] {own, owner, now.system}, bytes, priority);
    }

    /** Releases the connection. This method is idempotent and thread-safe. */
    public void release() {
        Parents last = PARENTS.getAndSet(this, null);
        if (last == null) {
            return;
        }
        last.system.remove(Kind.CONNECTIONS, inbound);
        if (last.peerScope == null) {
            last.transients.remove(Kind.CONNECTIONS, inbound);
        } else {
            last.peerScope.scope.remove(Kind.CONNECTIONS, inbound);
            resources.peers.release(last.peerScope.peer);
        }
    }

    /** Calls {@link #release()}. */
    @Override
    public void close() {
        release();
    }
}
