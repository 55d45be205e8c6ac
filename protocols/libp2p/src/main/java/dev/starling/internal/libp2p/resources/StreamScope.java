package dev.starling.internal.libp2p.resources;

import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.resources.ResourceScope.Kind;
import dev.starling.internal.libp2p.resources.Resources.Priority;
import dev.starling.internal.libp2p.resources.Resources.ProtocolOfPeer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The resource scope of one stream. Call {@link #attribute} once the protocol is negotiated, and finally
 * {@link #release}.
 */
public final class StreamScope implements AutoCloseable {
    /**
     * The protocol's scopes, with references held in their tables. All components are null until the protocol is known.
     */
    private record ProtocolScopes(
            @Nullable ProtocolOfPeer key,
            @Nullable ResourceScope protocol,
            @Nullable ResourceScope ofPeer) {}

    private final Resources resources;
    private final PeerId peer;
    private final boolean inbound;
    private final ResourceScope own;
    private final ResourceScope connection;
    private final ResourceScope peerScope;
    private final ResourceScope system;
    private final ResourceScope transients;
    private final AtomicReference<@Nullable ProtocolScopes> protocolScopes =
            new AtomicReference<>(new ProtocolScopes(null, null, null));

    /**
     * Creates the scope of a stream that is already counted.
     *
     * @param chain the connection, peer, system and transient scopes that count it
     */
    StreamScope(Resources resources, PeerId peer, boolean inbound, ResourceScope[] chain) {
        this.resources = resources;
        this.peer = peer;
        this.inbound = inbound;
        own = new ResourceScope("stream", resources.limits().stream());
        connection = chain[0];
        peerScope = chain[1];
        system = chain[2];
        transients = chain[3];
    }

    /**
     * Moves the stream from the transient scope to the scopes of its negotiated protocol.
     *
     * @return empty on success, or the refusal; in that case nothing has changed, and the caller must reset the stream
     * @throws IllegalStateException if the stream already has a protocol
     */
    public Optional<Refusal> attribute(String protocol) {
        ProtocolScopes before = protocolScopes.get();
        if (before == null) {
            return Optional.of(released());
        }
        if (before.key != null) {
            throw new IllegalStateException("the stream is already attributed to " + before.key.protocol());
        }
        ProtocolOfPeer key = new ProtocolOfPeer(protocol, peer);
        ProtocolScopes after =
                new ProtocolScopes(key, resources.protocols.acquire(protocol), resources.protocolsOfPeers.acquire(key));
        Refusal refusal = count(after);
        if (refusal == null) {
            if (protocolScopes.compareAndSet(before, after)) {
                transients.remove(Kind.STREAMS, inbound);
                return Optional.empty();
            }
            uncount(after);
            refusal = released();
        } else {
            resources.count(refusal);
        }
        releaseScopes(key);
        return Optional.of(refusal);
    }

    private @Nullable Refusal count(ProtocolScopes scopes) {
        if (scopes.protocol == null || scopes.ofPeer == null) {
            return null;
        }
        Refusal refusal = scopes.protocol.add(Kind.STREAMS, inbound);
        if (refusal == null) {
            refusal = scopes.ofPeer.add(Kind.STREAMS, inbound);
            if (refusal != null) {
                scopes.protocol.remove(Kind.STREAMS, inbound);
            }
        }
        return refusal;
    }

    private void uncount(ProtocolScopes scopes) {
        if (scopes.protocol != null && scopes.ofPeer != null) {
            scopes.protocol.remove(Kind.STREAMS, inbound);
            scopes.ofPeer.remove(Kind.STREAMS, inbound);
        }
    }

    private void releaseScopes(ProtocolOfPeer key) {
        resources.protocols.release(key.protocol());
        resources.protocolsOfPeers.release(key);
    }

    private static Refusal released() {
        return new Refusal("stream", "released", 0, 1, 0);
    }

    /** Reserves memory for the stream's buffers and receive window, in bytes. */
    public Reserved<Reservation> reserveMemory(long bytes, Priority priority) {
        ProtocolScopes now = protocolScopes.get();
        if (now == null) {
            return new Reserved.Refused<>(released());
        }
        ResourceScope[] chain = now.protocol == null || now.ofPeer == null
                ? new ResourceScope[] {own, connection, peerScope, system}
                : new ResourceScope[] {own, connection, peerScope, system, now.protocol, now.ofPeer};
        return Reservation.of(resources, chain, bytes, priority);
    }

    /** Releases the stream. This method is idempotent and thread-safe. The stream's memory is released separately. */
    public void release() {
        ProtocolScopes last = protocolScopes.getAndSet(null);
        if (last == null) {
            return;
        }
        connection.remove(Kind.STREAMS, inbound);
        peerScope.remove(Kind.STREAMS, inbound);
        system.remove(Kind.STREAMS, inbound);
        resources.peers.release(peer);
        if (last.key == null) {
            transients.remove(Kind.STREAMS, inbound);
        } else {
            uncount(last);
            releaseScopes(last.key);
        }
    }

    /** Calls {@link #release()}. */
    @Override
    public void close() {
        release();
    }
}
