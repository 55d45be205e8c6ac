package dev.starling.internal.nat.turn;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.nat.stun.Questions;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunPatience;
import dev.starling.internal.nat.stun.StunSeal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A TURN client. It requests an allocation as soon as its first socket is open, refreshes it, and exchanges data with
 * each peer over a channel.
 */
public final class TurnClientMachine
        implements Machine<DatagramInput<TurnClientMachine.Command>, DatagramOutput<TurnClientMachine.Event>> {
    /** A command from the application. */
    public sealed interface Command {
        /**
         * Sends a datagram from the relayed address. The first datagrams to a peer are queued until the server has
         * bound the channel.
         */
        record Send(Endpoint to, byte[] data) implements Command {}

        /** Permits a peer to send to the relayed address before we have sent anything to it. */
        record Allow(Endpoint peer) implements Command {}

        /** Deletes the allocation. */
        record Leave() implements Command {}
    }

    /** An event from the client. */
    public sealed interface Event {
        /**
         * The allocation has succeeded.
         *
         * @param relayed the relayed transport address, at which peers reach us
         * @param seen our address as the server observes it
         */
        record Borrowed(Endpoint relayed, Endpoint seen) implements Event {}

        /** A peer has sent a datagram to the relayed address. */
        record Came(Endpoint from, byte[] data) implements Event {}

        /** The channel to this peer could not be bound. Its queued datagrams are lost. */
        record Refused(Endpoint peer, int code, String reason) implements Event {}

        /**
         * The allocation has failed or ended.
         *
         * @param code the server's error code from 300 to 699, or 0 for any other cause
         */
        record Ended(int code, String reason) implements Event {}
    }

    /** The purpose of a request. */
    private sealed interface Request {
        record Allocate(int tries) implements Request {}

        record Refresh(int tries, int seconds) implements Request {}

        record Bind(int tries, Endpoint peer) implements Request {}
    }

    private static final String UNSIGNED = "the server's response is not signed with the password";
    private static final int TRIES = 3;
    private static final int SECONDS_DEFAULT = 600;
    /** The keep-alive interval. A NAT may drop a mapping that is idle for longer (RFC 8445 §11). */
    private static final long KEEP_ALIVE_NS = 15 * SECOND;

    /**
     * The time before its expiry at which an allocation is refreshed. It covers all retransmissions of
     * {@link StunPatience#STANDARD}.
     */
    private static final int REFRESH_MARGIN_SECONDS = 60;

    private final Endpoint server;
    private final String user;
    private final String password;
    private final Questions<Request> transactions = new Questions<>(StunPatience.STANDARD);
    private final ChannelBindings channels = new ChannelBindings();
    private String realm = "";
    private String nonce = "";
    private @Nullable Bytes key;
    private long refreshNs = Env.NEVER;
    private long keepAliveNs = Env.NEVER;
    /** Whether a response has failed the integrity check since the last valid one. */
    private boolean unsigned;

    private boolean allocated;
    private boolean finished;

    /**
     * Creates a client.
     *
     * @param server the UDP endpoint of the TURN server
     */
    public TurnClientMachine(Endpoint server, String user, String password) {
        this.server = server;
        this.user = user;
        this.password = password;
    }

    @Override
    public void handle(DatagramInput<Command> input, Env<? super DatagramOutput<Event>> env) {
        switch (input) {
            case DatagramInput.SocketOpened<Command> opened -> sendRequest(new Request.Allocate(0), env);
            case DatagramInput.SocketFailed<Command>(int socket, String reason) -> end(0, reason, env);
            case DatagramInput.Received<Command>(int socket, Endpoint from, byte[] data) -> received(from, data, env);
            case DatagramInput.Tick<Command>() -> tick(env);
            case DatagramInput.Command<Command>(Command command) -> command(command, env);
        }
    }

    private void command(Command command, Env<? super DatagramOutput<Event>> env) {
        if (finished) {
            return;
        }
        switch (command) {
            case Command.Send(Endpoint to, byte[] data) -> {
                ChannelBindings.Channel channel = channel(to, env);
                if (channel != null && channel.isOpen()) {
                    sendData(channel, data, env);
                } else if (channel != null) {
                    channel.enqueue(data);
                }
            }
            case Command.Allow(Endpoint peer) -> channel(peer, env);
            case Command.Leave() -> {
                if (allocated) {
                    sendRequest(new Request.Refresh(0, 0), env);
                }
                end(0, "the allocation was released", env);
            }
        }
    }

    /**
     * Returns the channel to a peer, and requests its binding if it is new. Returns null if there are too many
     * channels.
     */
    private ChannelBindings.@Nullable Channel channel(Endpoint peer, Env<? super DatagramOutput<Event>> env) {
        ChannelBindings.Channel existing = channels.of(peer);
        if (existing != null) {
            existing.usedNs = env.nowNs();
            return existing;
        }
        ChannelBindings.Channel added = channels.add(peer, env.nowNs());
        if (added == null) {
            emit(new Event.Refused(peer, 0, "too many peers at once"), env);
        } else if (allocated) {
            sendRequest(new Request.Bind(0, peer), env);
        }
        return added;
    }

    private void sendData(ChannelBindings.Channel channel, byte[] data, Env<? super DatagramOutput<Event>> env) {
        env.out(new DatagramOutput.Send<>(0, server, TurnCodec.channelData(channel.number, data)));
        keepAliveNs = env.nowNs() + KEEP_ALIVE_NS;
    }

    private void received(Endpoint from, byte[] data, Env<? super DatagramOutput<Event>> env) {
        if (from.equals(server) && TurnCodec.isChannelData(data)) {
            ChannelBindings.Channel channel = channels.of(TurnCodec.channel(data));
            if (channel != null) {
                channel.usedNs = env.nowNs();
                emit(new Event.Came(channel.peer, TurnCodec.content(data)), env);
            }
            return;
        }
        if (from.equals(server) && isIndication(data)) {
            indication(data, env);
            return;
        }
        Questions.Answer<Request> response =
                transactions.received(0, from, data, candidate -> isSigned(candidate, data));
        if (response == null) {
            return;
        }
        StunMessage message = response.message();
        if (finished) {
            // The server does not delete the allocation if the request had a stale nonce, so the request is repeated.
            if (response.name() instanceof Request.Refresh(int tries, int seconds) && seconds == 0) {
                retryWithNewNonce(response.name(), message, env);
            }
            return;
        }
        unsigned = false;
        if (message.type() == StunMessage.Type.ERROR) {
            onError(response.name(), message, env);
        } else if (key == null) {
            end(0, UNSIGNED, env);
        } else {
            onSuccess(response.name(), message, env);
        }
    }

    /** Verifies a response's integrity. Only the challenges for credentials or a new nonce are exempt. */
    private boolean isSigned(StunMessage response, byte[] data) {
        Bytes signed = key;
        int code = response.type() == StunMessage.Type.ERROR
                ? response.failure().map(StunMessage.Failure::code).orElse(0)
                : 0;
        boolean good = signed == null
                || code == TurnCodec.UNAUTHORIZED
                || code == TurnCodec.STALE_NONCE
                || StunSeal.of(data).isValid(data, signed);
        unsigned |= !good;
        return good;
    }

    private static boolean isIndication(byte[] data) {
        return StunCodec.isStun(data) && (data[0] & 1) == 0 && (data[1] & 0x10) != 0;
    }

    /** Handles a Data indication, which arrives from a permitted peer whose channel binding is not yet confirmed. */
    private void indication(byte[] data, Env<? super DatagramOutput<Event>> env) {
        try {
            StunMessage message = StunCodec.decode(data);
            Optional<Endpoint> peer = message.xorAddress(StunAttribute.XOR_PEER_ADDRESS);
            Optional<Bytes> content = message.value(StunAttribute.DATA);
            // RFC 8656 §11.4: data from a peer that we have not permitted is dropped, even if the server relays it.
            boolean named = peer.filter(at -> channels.hasAnyAt(at.ip())).isPresent();
            if (message.method() == TurnCodec.DATA
                    && named
                    && content.isPresent()
                    && message.unknown(TurnCodec.INDICATION_ATTRIBUTES).isEmpty()) {
                emit(new Event.Came(peer.get(), content.get().toArray()), env);
            }
        } catch (IllegalArgumentException malformed) {
            // The indication is treated as lost.
        }
    }

    private void onSuccess(Request purpose, StunMessage response, Env<? super DatagramOutput<Event>> env) {
        switch (purpose) {
            case Request.Allocate allocate -> {
                Optional<Endpoint> relayed = response.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS);
                if (relayed.isEmpty()) {
                    end(0, "the server's Allocate response contains no relayed address", env);
                    return;
                }
                allocated = true;
                keepAliveNs = env.nowNs() + KEEP_ALIVE_NS;
                scheduleRefresh(response, env);
                emit(new Event.Borrowed(relayed.get(), response.mapped().orElse(relayed.get())), env);
                channels.peers().forEach(peer -> sendRequest(new Request.Bind(0, peer), env));
            }
            case Request.Refresh refresh -> scheduleRefresh(response, env);
            case Request.Bind(int tries, Endpoint peer) -> {
                ChannelBindings.Channel channel = channels.of(peer);
                if (channel != null) {
                    channel.open(env.nowNs()).forEach(data -> sendData(channel, data, env));
                }
            }
        }
    }

    /** Schedules the refresh of the allocation. */
    private void scheduleRefresh(StunMessage response, Env<?> env) {
        long seconds =
                Integer.toUnsignedLong(response.number(StunAttribute.LIFETIME).orElse(SECONDS_DEFAULT));
        refreshNs = env.nowNs() + Math.max(1, Math.max(seconds / 2, seconds - REFRESH_MARGIN_SECONDS)) * SECOND;
    }

    /** Repeats the request if the response is only a challenge with a new nonce, and returns whether it did. */
    private boolean retryWithNewNonce(Request purpose, StunMessage response, Env<? super DatagramOutput<Event>> env) {
        int code = response.failure().map(StunMessage.Failure::code).orElse(0);
        boolean stale = code == TurnCodec.STALE_NONCE || (code == TurnCodec.UNAUTHORIZED && key == null);
        Optional<String> fresh = response.text(StunAttribute.NONCE);
        if (stale && fresh.isPresent()) {
            nonce = fresh.get();
            realm = response.text(StunAttribute.REALM).orElse(realm);
            key = StunSeal.longTermKey(user, realm, password);
            Request next = nextAttempt(purpose);
            if (next != null) {
                sendRequest(next, env);
                return true;
            }
        }
        return false;
    }

    private void onError(Request purpose, StunMessage response, Env<? super DatagramOutput<Event>> env) {
        if (retryWithNewNonce(purpose, response, env)) {
            return;
        }
        StunMessage.Failure failure = response.failure().orElse(new StunMessage.Failure(0, "no reason given"));
        if (failure.code() != TurnCodec.ALLOCATION_MISMATCH
                && purpose instanceof Request.Bind(int tries, Endpoint peer)) {
            channels.remove(peer, env.nowNs());
            emit(new Event.Refused(peer, failure.code(), failure.reason()), env);
        } else {
            end(failure.code(), failure.reason(), env);
        }
    }

    private static @Nullable Request nextAttempt(Request purpose) {
        return switch (purpose) {
            case Request.Allocate(int tries) -> tries < TRIES ? new Request.Allocate(tries + 1) : null;
            case Request.Refresh(int tries, int seconds) ->
                tries < TRIES ? new Request.Refresh(tries + 1, seconds) : null;
            case Request.Bind(int tries, Endpoint peer) -> tries < TRIES ? new Request.Bind(tries + 1, peer) : null;
        };
    }

    private void sendRequest(Request purpose, Env<? super DatagramOutput<Event>> env) {
        List<StunAttribute> attributes = new ArrayList<>();
        int method = switch (purpose) {
            case Request.Allocate allocate -> {
                attributes.add(StunAttribute.number(StunAttribute.REQUESTED_TRANSPORT, TurnCodec.UDP));
                yield TurnCodec.ALLOCATE;
            }
            case Request.Refresh(int tries, int seconds) -> {
                attributes.add(StunAttribute.number(StunAttribute.LIFETIME, seconds));
                yield TurnCodec.REFRESH;
            }
            case Request.Bind bind -> TurnCodec.CHANNEL_BIND;
        };
        Bytes transaction = TurnCodec.transaction(env.random());
        if (purpose instanceof Request.Bind(int tries, Endpoint peer)) {
            ChannelBindings.Channel channel = channels.of(peer);
            if (channel == null) {
                return;
            }
            attributes.add(StunAttribute.port(StunAttribute.CHANNEL_NUMBER, channel.number));
            attributes.add(StunAttribute.xorAddress(StunAttribute.XOR_PEER_ADDRESS, peer, transaction));
        }
        Bytes signed = key;
        if (signed != null) {
            attributes.add(StunAttribute.text(StunAttribute.USERNAME, user));
            attributes.add(StunAttribute.text(StunAttribute.REALM, realm));
            attributes.add(StunAttribute.text(StunAttribute.NONCE, nonce));
        }
        StunMessage request = new StunMessage(StunMessage.Type.REQUEST, method, transaction, attributes);
        byte[] plain = StunCodec.encode(request);
        byte[] encoded = signed == null ? plain : StunSeal.SHA1.sign(plain, signed);
        transactions.ask(purpose, Questions.Path.straight(0, server), request, encoded, env);
    }

    private void tick(Env<? super DatagramOutput<Event>> env) {
        for (Request timedOut : transactions.again(env)) {
            if (!finished && timedOut instanceof Request.Bind(int tries, Endpoint peer)) {
                channels.remove(peer, env.nowNs());
                emit(new Event.Refused(peer, 0, "the server does not answer"), env);
            } else {
                end(0, unsigned ? UNSIGNED : server + " does not answer", env);
            }
        }
        if (!finished && refreshNs <= env.nowNs()) {
            refreshNs = Env.NEVER;
            sendRequest(new Request.Refresh(0, SECONDS_DEFAULT), env);
        }
        if (keepAliveNs <= env.nowNs()) {
            keepAliveNs = env.nowNs() + KEEP_ALIVE_NS;
            StunMessage keepAlive = new StunMessage(
                    StunMessage.Type.INDICATION, StunMessage.BINDING, TurnCodec.transaction(env.random()), List.of());
            env.out(new DatagramOutput.Send<>(0, server, StunCodec.encode(keepAlive)));
        }
        channels.due(env.nowNs()).forEach(peer -> sendRequest(new Request.Bind(0, peer), env));
    }

    private void end(int code, String reason, Env<? super DatagramOutput<Event>> env) {
        if (!finished) {
            finished = true;
            refreshNs = Env.NEVER;
            keepAliveNs = Env.NEVER;
            channels.clear();
            emit(new Event.Ended(code, reason), env);
        }
    }

    private static void emit(Event event, Env<? super DatagramOutput<Event>> env) {
        env.out(new DatagramOutput.Notify<>(event));
    }

    @Override
    public long deadlineNs() {
        return Math.min(transactions.nextNs(), Math.min(Math.min(refreshNs, keepAliveNs), channels.nextNs()));
    }

    /** Returns the number of dropped datagrams, by reason. */
    public SortedMap<String, Long> counters() {
        return transactions.counters();
    }
}
