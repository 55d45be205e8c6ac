package dev.starling.peer.streams;

import dev.starling.peer.Pending;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.streams.WantedStreams.Wanted;
import dev.starling.peer.streams.buffer.Backlog;
import dev.starling.peer.streams.share.Shares;
import dev.starling.peer.streams.share.StreamMemory;
import dev.starling.peer.streams.share.StreamShares;
import dev.starling.resources.Refusal;
import dev.starling.resources.Reserved;
import dev.starling.resources.StreamScope;
import dev.starling.swarm.ConnectionInput;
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
    final StreamUsers users = new StreamUsers();
    final StreamShares shares = new StreamShares();

    private final HostedConnection connection;
    private final Consumer<ConnectionInput> later;
    private final Runnable useChanged;
    private final WantedStreams wanted = new WantedStreams();
    /** The streams with new data whose readers have not been woken yet. */
    private final Backlog<HostedStream> untold = new Backlog<>();

    private volatile int count;

    /**
     * @param later queues an input for the connection's machine, to be handled after the current one
     * @param useChanged called when the first stream opens and when the last one ends
     */
    ConnectionStreams(HostedConnection connection, Consumer<ConnectionInput> later, Runnable useChanged) {
        this.connection = connection;
        this.later = later;
        this.useChanged = useChanged;
    }

    /** Returns the number of streams in use. May be called from any thread. */
    int count() {
        return count;
    }

    /** Requests an outbound stream. Returns null, or the refusal if a resource limit is reached. */
    @Nullable
    Refusal ask(List<String> protocols, Function<StreamScope, Wanted> by) {
        return switch (shares.ask()) {
            case Reserved.Refused<StreamScope>(Refusal refusal) -> refusal;
            case Reserved.Granted<StreamScope>(StreamScope scope) -> {
                long token = wanted.add(by.apply(scope));
                connection.give(new ConnectionInput.Open(token, protocols));
                yield null;
            }
        };
    }

    void refused(long token, String code, String reason) {
        wanted.refuse(token, code, reason);
    }

    /** Fails all pending open requests. */
    void refuseWanted(String reason) {
        wanted.refuseAll("closed", reason);
    }

    /** Handles an outbound stream that has been opened. */
    void opened(long token, long stream, String protocol) {
        Wanted by = wanted.take(token);
        Optional<Refusal> refusal = by == null ? Optional.empty() : shares.agreed(stream, protocol, by.scope());
        if (by == null || refusal.isPresent()) {
            later.accept(new ConnectionInput.Reset(stream));
            refusal.ifPresent(why -> WantedStreams.tell(Objects.requireNonNull(by), Shares.CODE, why.reason()));
            return;
        }
        switch (by) {
            case Wanted.App(Pending<HostedStream> pending, StreamScope scope) -> {
                HostedStream user = new HostedStream(connection, stream, protocol, true, new StreamMemory(scope));
                if (pending.complete(user)) {
                    put(stream, user);
                    connection.host().streamOpened(user);
                } else {
                    giveUp(stream);
                }
            }
            case Wanted.Layered(LayerStream<?> user, StreamScope scope) -> {
                if (user.isOver()) {
                    // The protocol has already reset the stream.
                    giveUp(stream);
                } else {
                    begin(stream, user);
                }
            }
        }
    }

    /** Handles a stream that the remote peer has opened. */
    void accepted(long stream, String protocol) {
        StreamHost host = connection.host();
        Service service = host.service(protocol);
        if (service == null
                || refuses(service)
                || shares.accept(stream, protocol).isPresent()) {
            later.accept(new ConnectionInput.Reset(stream));
            return;
        }
        switch (service) {
            case Service.Layered(var machines, var joined) -> serve(stream, machines, joined);
            case Service.Blocking(var handler) -> {
                HostedStream user = new HostedStream(connection, stream, protocol, false, shares.memory(stream));
                put(stream, user);
                host.streamOpened(user);
                host.serve(user, handler);
            }
        }
    }

    /**
     * Returns whether new streams are reset. Rejecting the protocol instead would be wrong, and the remote peer would
     * cache that. A closing connection still answers pings, because js-libp2p drops the connection and all its unread
     * data if a ping fails.
     */
    private boolean refuses(Service service) {
        return connection.isOver() || (connection.departure().begun() && service instanceof Service.Blocking);
    }

    /** Serves a stream if its protocol is currently registered. An exception resets only this stream. */
    private void serve(long stream, StreamService machines, BooleanSupplier joined) {
        try {
            if (joined.getAsBoolean()) {
                begin(stream, new LayerStream<>(connection, machines.serve(connection)));
                return;
            }
        } catch (RuntimeException e) {
            connection.host().protocolFailed("a protocol that serves streams", e);
        }
        giveUp(stream);
    }

    private void giveUp(long stream) {
        shares.release(stream);
        later.accept(new ConnectionInput.Reset(stream));
    }

    private void begin(long stream, LayerStream<?> user) {
        put(stream, user);
        user.begin(stream);
    }

    private void put(long stream, StreamUser user) {
        users.put(stream, user);
        recount();
    }

    void forget(long stream) {
        users.remove(stream);
        shares.release(stream);
        recount();
    }

    private void recount() {
        boolean used = count > 0;
        count = users.count();
        if (used != count > 0 && !connection.isOver()) {
            useChanged.run();
        }
    }

    void use(long stream, Consumer<StreamUser> action) {
        StreamUser user = users.get(stream);
        if (user != null) {
            action.accept(user);
        }
    }

    void data(long stream, ByteBuffer data) {
        StreamUser user = users.get(stream);
        if (user == null) {
            later.accept(new ConnectionInput.Consumed(stream, data.remaining()));
        } else {
            user.data(data);
        }
    }

    /** Schedules the stream's readers to be woken at the next {@link #tellReaders}. */
    void tellLater(HostedStream stream) {
        untold.add(stream);
    }

    void tellReaders() {
        for (HostedStream next = untold.poll(); next != null; next = untold.poll()) {
            next.tellReader();
        }
    }

    /** Ends all streams because the connection has closed. */
    void over(String code, String reason) {
        users.takeAll().forEach(user -> user.lost(code, reason));
        shares.releaseAll();
        count = 0;
        refuseWanted("the connection is closed: " + reason);
    }
}
