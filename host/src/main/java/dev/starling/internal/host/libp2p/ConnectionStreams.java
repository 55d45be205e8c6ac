package dev.starling.internal.host.libp2p;

import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.driver.LazyQueue;
import dev.starling.internal.host.faults.StreamFaultFilter;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.libp2p.PendingStreamOpens.OpenRequest;
import dev.starling.internal.host.libp2p.resources.ConnectionResources;
import dev.starling.internal.host.libp2p.resources.HostLimits;
import dev.starling.internal.host.libp2p.resources.StreamMemory;
import dev.starling.internal.host.libp2p.resources.StreamResources;
import dev.starling.internal.host.libp2p.resources.UsageReporter;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.libp2p.resources.Refusal;
import dev.starling.internal.libp2p.resources.Reserved;
import dev.starling.internal.libp2p.resources.StreamScope;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages the streams of one connection from the open request to their end, including their listeners and resource
 * reservations. Runs on the connection's event loop.
 */
final class ConnectionStreams {
    final StreamTable listeners = new StreamTable();
    final StreamResources resources;
    final UsageReporter usage;

    private final HostedConnection connection;
    private final Consumer<ConnectionInput> later;
    private final @Nullable StreamFaultFilter faults;
    private final PendingStreamOpens pendingOpens = new PendingStreamOpens();
    /** The streams with new data whose readers have not been woken yet. */
    private final LazyQueue<HostedStream> unsignalled = new LazyQueue<>();

    private volatile int count;
    private volatile long idleSinceNs;
    private int expendable;
    private long reportedRefusals;

    /**
     * @param later queues an input for the connection's machine, to be handled after the current one
     * @param useChanged asks the swarm to take the {@link #usage}
     */
    ConnectionStreams(HostedConnection connection, Consumer<ConnectionInput> later, Runnable useChanged) {
        this.connection = connection;
        this.later = later;
        Libp2pHost host = connection.host();
        resources = new StreamResources(
                host.budgets().get(HeapBudgets.Use.WINDOWS),
                host.streamShares,
                connection.remoteAddress(),
                host::reached);
        usage = new UsageReporter(connection.loop(), useChanged);
        idleSinceNs = connection.loop().nowNs();
        faults = host.streamFaults()
                .map(simulated -> new StreamFaultFilter(simulated, later, connection::out, connection::abort))
                .orElse(null);
    }

    /** Returns whether a simulation has failed the step that this output stands for. */
    boolean isReplacedByFault(ConnectionOutput output) {
        return faults != null && faults.replaces(output);
    }

    /** Returns the number of streams in use. May be called from any thread. */
    int count() {
        return count;
    }

    /** Returns whether the connection has had no stream for some time. May be called from any thread. */
    boolean isIdleFor(long durationNs) {
        return count == 0 && connection.loop().nowNs() - idleSinceNs >= durationNs;
    }

    /** Requests an outbound stream. Returns null, or the refusal if a resource limit is reached. */
    @Nullable
    Refusal requestOpen(List<String> protocols, Function<StreamScope, OpenRequest> by) {
        return switch (resources.reserveOutbound()) {
            case Reserved.Refused<StreamScope>(Refusal refusal) -> refusal;
            case Reserved.Granted<StreamScope>(StreamScope scope) -> {
                long token = pendingOpens.add(by.apply(scope));
                connection.feed(new ConnectionInput.Open(token, protocols));
                yield null;
            }
        };
    }

    /** Reports the inbound streams that the multiplexer has refused since the last call. */
    void reportRefusals(long total) {
        for (; reportedRefusals < total; reportedRefusals++) {
            connection
                    .host()
                    .reached(HostLimits.inboundStreams(
                            connection.host().yamux().streams().inboundMax()));
        }
    }

    void refused(long token, String code, String reason) {
        if (CloseCode.TOO_MANY_WAITING.is(code)) {
            connection
                    .host()
                    .reached(HostLimits.waitingStreams(
                            connection.host().yamux().streams().waitingMax()));
        }
        pendingOpens.refuse(token, code, reason);
    }

    /** Fails all pending open requests. */
    void failPendingOpens(String reason) {
        pendingOpens.refuseAll("closed", reason);
    }

    /** Handles an outbound stream that has been opened. */
    void opened(long token, long stream, String protocol) {
        OpenRequest by = pendingOpens.take(token);
        Optional<Refusal> refusal =
                by == null ? Optional.empty() : resources.attributeToProtocol(stream, protocol, by.scope());
        if (by == null || refusal.isPresent()) {
            later.accept(new ConnectionInput.Reset(stream));
            refusal.ifPresent(
                    why -> PendingStreamOpens.fail(Objects.requireNonNull(by), ConnectionResources.CODE, why.reason()));
            return;
        }
        switch (by) {
            case OpenRequest.ForApplication(Pending<HostedStream> pending, Thread opener, StreamScope scope) -> {
                HostedStream user = new HostedStream(connection, protocol, true);
                user.bind(stream, new StreamMemory(scope));
                InFlight.Work work = connection.host().inFlight().opened(user, user.outgoing());
                connection.host().observers().streamOpened(connection, stream, opener);
                if (pending.complete(user)) {
                    announce(user);
                } else {
                    work.close();
                    releaseAndReset(stream);
                }
            }
            case OpenRequest.ForRequest(HostedStream user, Thread opener, StreamScope scope, var failed) -> {
                if (user.isClosed()) {
                    releaseAndReset(stream);
                } else {
                    user.bind(stream, new StreamMemory(scope));
                    connection.host().observers().streamOpened(connection, stream, opener);
                    announce(user);
                }
            }
            case OpenRequest.ForProtocol(MachineStream<?> user, StreamScope scope) -> {
                if (user.hasEnded()) {
                    // The protocol has already reset the stream.
                    releaseAndReset(stream);
                } else {
                    begin(stream, user);
                }
            }
        }
    }

    /** Handles a stream that the remote peer has opened. */
    void accepted(long stream, String protocol) {
        Libp2pHost host = connection.host();
        InboundStreamHandler service = host.service(protocol);
        if (service == null
                || refuses(service)
                || resources.accept(stream, protocol).isPresent()) {
            later.accept(new ConnectionInput.Reset(stream));
            return;
        }
        switch (service) {
            case InboundStreamHandler.NonBlocking(var machines, var joined) -> serve(stream, machines, joined);
            case InboundStreamHandler.Blocking(var handler) -> {
                HostedStream user = new HostedStream(connection, protocol, false);
                user.bind(stream, resources.memory(stream));
                announce(user);
                host.serve(user, handler);
            }
        }
    }

    /**
     * Returns whether new streams are reset. Rejecting the protocol instead would be wrong, and the remote peer would
     * cache that. A closing connection still answers pings, because js-libp2p drops the connection and all its unread
     * data if a ping fails.
     */
    private boolean refuses(InboundStreamHandler service) {
        return connection.hasEnded()
                || (connection.gracefulClose().begun() && service instanceof InboundStreamHandler.Blocking);
    }

    /** Serves a stream if its protocol is currently registered. An exception resets only this stream. */
    private void serve(long stream, Function<HostedConnection, StreamUse<?>> machines, BooleanSupplier joined) {
        try {
            if (joined.getAsBoolean()) {
                begin(stream, new MachineStream<>(connection, machines.apply(connection)));
                return;
            }
        } catch (RuntimeException e) {
            connection.host().protocolFailed("a protocol that serves streams", e);
        }
        releaseAndReset(stream);
    }

    private void releaseAndReset(long stream) {
        resources.release(stream);
        later.accept(new ConnectionInput.Reset(stream));
    }

    private void begin(long stream, MachineStream<?> user) {
        put(stream, user);
        if (listeners.isBackground(stream)) {
            resources.release(stream);
        }
        user.begin(stream);
    }

    private void announce(HostedStream user) {
        put(user.number(), user);
        usage.onApplicationStream();
        connection.host().streamOpened(user);
    }

    private void put(long stream, StreamListener user) {
        listeners.put(stream, user);
        expendable += user.isExpendable() ? 1 : 0;
        recount(user.isExpendable());
    }

    /** Resets a stream that has failed locally. If it is not open yet, that happens when it opens. */
    void reset(HostedStream stream, String code) {
        if (stream.isBound()) {
            connection.feed(new ConnectionInput.Reset(stream.number()));
            forget(stream.number());
            connection.host().streamClosed(stream, code);
        }
    }

    void forget(long stream) {
        StreamListener user = listeners.get(stream);
        expendable -= user != null && user.isExpendable() ? 1 : 0;
        listeners.remove(stream);
        resources.release(stream);
        recount(/* report= */ false);
    }

    private void recount(boolean report) {
        if (count > 0 && listeners.count() == 0) {
            idleSinceNs = connection.loop().nowNs();
        }
        count = listeners.count();
        if (!connection.hasEnded()) {
            usage.update(new UsageReporter.Usage(count, count > expendable), report);
        }
    }

    void use(long stream, Consumer<StreamListener> action) {
        StreamListener user = listeners.get(stream);
        if (user != null) {
            action.accept(user);
        }
    }

    void data(long stream, ByteBuffer data) {
        connection.progress().onReceived(data.remaining());
        StreamListener user = listeners.get(stream);
        if (user == null) {
            later.accept(new ConnectionInput.Consumed(stream, data.remaining()));
        } else {
            user.data(data);
        }
    }

    /** Schedules the stream's readers to be woken at the next {@link #wakeReaders}. */
    void wakeLater(HostedStream stream) {
        unsignalled.add(stream);
    }

    void wakeReaders() {
        for (HostedStream next = unsignalled.poll(); next != null; next = unsignalled.poll()) {
            next.wakeReader();
        }
    }

    /** Ends all streams because the connection has closed. */
    void connectionClosed(String code, String reason) {
        listeners.takeAll().forEach(user -> user.connectionLost(code, reason));
        resources.releaseAll();
        count = 0;
        failPendingOpens("the connection is closed: " + reason);
    }

    /** Resets the longest stalled stream in the resource scope that is at its limit, and returns whether there is one. */
    boolean evictStalledReader(String scope, String protocol) {
        Optional<HostedStream> stalled = connection.host().backlogs.holders().stream()
                .filter(stream -> sharesScope(stream, scope, protocol) && stream.hasBacklog())
                .findFirst();
        stalled.ifPresent(HostedStream::evict);
        return stalled.isPresent();
    }

    private boolean sharesScope(HostedStream stream, String scope, String protocol) {
        HostedConnection other = stream.connection();
        return switch (scope) {
            case "system", "allowed-system" -> true;
            case "protocol" -> stream.protocol().equals(protocol);
            case "peer" -> other.remote().equals(connection.remote());
            case "protocol-of-peer" ->
                other.remote().equals(connection.remote()) && stream.protocol().equals(protocol);
            default -> other.number() == connection.number();
        };
    }
}
