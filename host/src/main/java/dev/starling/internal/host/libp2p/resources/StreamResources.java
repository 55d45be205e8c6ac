package dev.starling.internal.host.libp2p.resources;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Sparse;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.serving.FairShare;
import dev.starling.internal.libp2p.resources.ConnectionScope;
import dev.starling.internal.libp2p.resources.Refusal;
import dev.starling.internal.libp2p.resources.Reservation;
import dev.starling.internal.libp2p.resources.Reserved;
import dev.starling.internal.libp2p.resources.Resources.Priority;
import dev.starling.internal.libp2p.resources.StreamScope;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the resource reservations of one connection's streams. Outbound streams count from the open request. Inbound
 * streams count once their protocol is known, and only the multiplexer's limit applies before that. It also reserves
 * memory when a window grows beyond its initial size. Runs on the connection's event loop.
 */
public final class StreamResources implements YamuxMachine.Growth {
    /** The resource that a scope names when it refuses because it has ended, and not because of a limit. */
    private static final String RELEASED = "released";

    private Map<Long, StreamScope> scopes = Map.of();
    private @Nullable ConnectionScope connection;
    /** The memory reservations for the growth of each stream's window. */
    private Map<Long, Reservation> grown = Map.of();

    /** The sum of that growth. */
    private final ByteBudget.Lease windows;

    private final ByteBudget windowBudget;
    private final Consumer<Limit> reached;

    private final StreamShares shares;
    private final Optional<IpAddress> holder;
    /** The inbound ones among the {@link #scopes}. */
    private Map<Long, Boolean> inbound = Map.of();

    public StreamResources(ByteBudget windowBudget, StreamShares shares, Multiaddr remote, Consumer<Limit> reached) {
        this.shares = shares;
        holder = FairShare.holder(ConnectionResources.address(remote));
        this.reached = reached;
        this.windowBudget = windowBudget;
        windows = windowBudget.lease();
    }

    public void begin(ConnectionScope scope) {
        connection = scope;
    }

    /**
     * Attributes the connection to its authenticated peer.
     *
     * @return the refusal if that peer's limit is reached
     */
    public Optional<Refusal> attributeToPeer(PeerId peer) {
        ConnectionScope scope = connection;
        return scope == null ? Optional.empty() : scope.attribute(peer).map(this::reported);
    }

    private Refusal reported(Refusal refusal) {
        if (!refusal.resource().equals(RELEASED)) {
            reached.accept(HostLimits.of(refusal));
        }
        return refusal;
    }

    private ConnectionScope connection() {
        ConnectionScope scope = connection;
        if (scope == null) {
            throw new IllegalStateException("the connection has no resource scope yet");
        }
        return scope;
    }

    /** Reserves an outbound stream. */
    public Reserved<StreamScope> reserveOutbound() {
        Reserved<StreamScope> result = connection().openStream(false);
        if (result instanceof Reserved.Refused<StreamScope>(Refusal refusal)) {
            reported(refusal);
        }
        return result;
    }

    /** Reserves an inbound stream and attributes it to its protocol. */
    public Optional<Refusal> accept(long stream, String protocol) {
        Optional<Refusal> beyondShare = shares.check(holder);
        if (beyondShare.isPresent()) {
            reached.accept(HostLimits.streamShare(beyondShare.get()));
            return beyondShare;
        }
        Optional<Refusal> result = switch (connection().openStream(true)) {
            case Reserved.Refused<StreamScope>(Refusal refusal) -> Optional.of(reported(refusal));
            case Reserved.Granted<StreamScope>(StreamScope scope) -> attributeToProtocol(stream, protocol, scope);
        };
        if (result.isEmpty()) {
            inbound = Sparse.with(inbound, stream, true);
            shares.add(holder, 1);
        }
        return result;
    }

    /** Attributes a stream to its negotiated protocol. */
    public Optional<Refusal> attributeToProtocol(long stream, String protocol, StreamScope scope) {
        Optional<Refusal> refusal = scope.attribute(protocol).map(this::reported);
        if (refusal.isPresent()) {
            scope.release();
        } else {
            scopes = Sparse.with(scopes, stream, scope);
        }
        return refusal;
    }

    public StreamMemory memory(long stream) {
        StreamScope scope = scopes.get(stream);
        if (scope == null) {
            throw new IllegalStateException("stream " + stream + " has no resource scope");
        }
        return new StreamMemory(scope);
    }

    public void release(long stream) {
        StreamScope scope = scopes.get(stream);
        if (scope != null) {
            scopes = Sparse.without(scopes, stream);
            scope.release();
        }
        if (inbound.containsKey(stream)) {
            inbound = Sparse.without(inbound, stream);
            shares.add(holder, -1);
        }
    }

    /** Lets a window grow only while memory is plentiful, because initial windows have priority. */
    @Override
    public boolean take(long stream, int bytes) {
        StreamScope scope = scopes.get(stream);
        if (scope == null) {
            // The window of a stream does not grow until its protocol is known.
            return false;
        }
        long before = windows.bytes();
        if (windows.resize(before + bytes) && reserveGrowth(stream, scope, bytes)) {
            return true;
        }
        windows.resize(before);
        return false;
    }

    private boolean reserveGrowth(long stream, StreamScope scope, int bytes) {
        Reservation present = grown.get(stream);
        if (present != null) {
            return present.resize(present.bytes() + bytes, Priority.MEDIUM).isEmpty();
        }
        Optional<Reservation> first =
                scope.reserveMemory(bytes, Priority.MEDIUM).granted();
        first.ifPresent(reservation -> grown = Sparse.with(grown, stream, reservation));
        return first.isPresent();
    }

    /** Releases a window's growth after the multiplexer has released the stream. */
    @Override
    public void giveBack(long stream) {
        Reservation present = grown.get(stream);
        if (present != null) {
            grown = Sparse.without(grown, stream);
            windows.resize(windows.bytes() - present.bytes());
            present.release();
        }
    }

    @Override
    public void shrink(long stream, int bytes) {
        Reservation present = grown.get(stream);
        if (present != null
                && present.resize(present.bytes() - bytes, Priority.ALWAYS).isEmpty()) {
            windows.resize(windows.bytes() - bytes);
        }
    }

    @Override
    public boolean isScarce() {
        return windowBudget.isScarce();
    }

    public void releaseAll() {
        windows.close();
        grown.values().forEach(Reservation::release);
        grown = Map.of();
        scopes.values().forEach(StreamScope::release);
        scopes = Map.of();
        shares.add(holder, -inbound.size());
        inbound = Map.of();
    }
}
