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

/** The streams of one connection from their being asked for to their end: who gets each, and what it may take. On the connection's loop. */
final class ConnectionStreams {
    final StreamUsers users = new StreamUsers();
    final StreamShares shares = new StreamShares();

    private final HostedConnection connection;
    private final Consumer<ConnectionInput> later;
    private final Runnable useChanged;
    private final WantedStreams wanted = new WantedStreams();
    /** Streams whose readers are to be told of what came. */
    private final Backlog<HostedStream> untold = new Backlog<>();

    private volatile int count;

    /**
     * @param later gives the connection's machine something after what it is busy with
     * @param useChanged told when the first stream has come, and when the last has gone
     */
    ConnectionStreams(HostedConnection connection, Consumer<ConnectionInput> later, Runnable useChanged) {
        this.connection = connection;
        this.later = later;
        this.useChanged = useChanged;
    }

    /** How many are in use. From any thread. */
    int count() {
        return count;
    }

    /** Asks for a stream; null, or why there is none. */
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

    /** None of those that were asked for will come. */
    void refuseWanted(String reason) {
        wanted.refuseAll("closed", reason);
    }

    /** One that was asked for is there. */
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
                    // Its owner has given it up meanwhile.
                    giveUp(stream);
                } else {
                    begin(stream, user);
                }
            }
        }
    }

    /** The other side has opened one. */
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
     * Whether new streams are reset: that the protocol is not spoken would be wrong, and remembered. A closing connection
     * still answers pings: js-libp2p gives it up, with all that it has not read, where a ping fails.
     */
    private boolean refuses(Service service) {
        return connection.isOver() || (connection.departure().begun() && service instanceof Service.Blocking);
    }

    /** A protocol serves from its beginning to its end; what it throws costs the stream. */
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

    /** Its readers are told at the next {@link #tellReaders}. */
    void tellLater(HostedStream stream) {
        untold.add(stream);
    }

    void tellReaders() {
        for (HostedStream next = untold.poll(); next != null; next = untold.poll()) {
            next.tellReader();
        }
    }

    /** The connection is over, and all streams with it. */
    void over(String code, String reason) {
        users.takeAll().forEach(user -> user.lost(code, reason));
        shares.releaseAll();
        count = 0;
        refuseWanted("the connection is over: " + reason);
    }
}
