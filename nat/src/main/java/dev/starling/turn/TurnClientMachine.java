package dev.starling.turn;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.stun.Questions;
import dev.starling.stun.StunAttribute;
import dev.starling.stun.StunCodec;
import dev.starling.stun.StunMessage;
import dev.starling.stun.StunPatience;
import dev.starling.stun.StunSeal;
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
    private sealed interface Wish {
        record Allocate(int tries) implements Wish {}

        record Refresh(int tries, int seconds) implements Wish {}

        record Bind(int tries, Endpoint peer) implements Wish {}
    }

    private static final long SECOND = 1_000_000_000L;
    private static final String UNSIGNED = "the server's response is not signed with the password";
    private static final int TRIES = 3;
    private static final int SECONDS_DEFAULT = 600;
    /** The keep-alive interval. A NAT may drop a mapping that is idle for longer (RFC 8445 §11). */
    private static final long SILENCE_NS = 15 * SECOND;

    /**
     * The time before its expiry at which an allocation is refreshed. It covers all retransmissions of
     * {@link StunPatience#STANDARD}.
     */
    private static final int EARLIER_SECONDS = 60;

    private final Endpoint server;
    private final String user;
    private final String password;
    private final Questions<Wish> questions = new Questions<>(StunPatience.STANDARD);
    private final Channels channels = new Channels();
    private String realm = "";
    private String nonce = "";
    private @Nullable Bytes key;
    private long refreshNs = Env.NEVER;
    private long greetNs = Env.NEVER;
    /** Whether a response has failed the integrity check since the last valid one. */
    private boolean unsigned;

    private boolean borrowed;
    private boolean over;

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
            case DatagramInput.SocketOpened<Command> opened -> ask(new Wish.Allocate(0), env);
            case DatagramInput.SocketFailed<Command>(int socket, String reason) -> end(0, reason, env);
            case DatagramInput.Received<Command>(int socket, Endpoint from, byte[] data) -> received(from, data, env);
            case DatagramInput.Tick<Command>() -> tick(env);
            case DatagramInput.Command<Command>(Command command) -> command(command, env);
        }
    }

    private void command(Command command, Env<? super DatagramOutput<Event>> env) {
        if (over) {
            return;
        }
        switch (command) {
            case Command.Send(Endpoint to, byte[] data) -> {
                Channels.Channel channel = channel(to, env);
                if (channel != null && channel.isOpen()) {
                    carry(channel, data, env);
                } else if (channel != null) {
                    channel.keep(data);
                }
            }
            case Command.Allow(Endpoint peer) -> channel(peer, env);
            case Command.Leave() -> {
                if (borrowed) {
                    ask(new Wish.Refresh(0, 0), env);
                }
                end(0, "the allocation was released", env);
            }
        }
    }

    /**
     * Returns the channel to a peer, and requests its binding if it is new. Returns null if there are too many
     * channels.
     */
    private Channels.@Nullable Channel channel(Endpoint peer, Env<? super DatagramOutput<Event>> env) {
        Channels.Channel present = channels.of(peer);
        if (present != null) {
            present.usedNs = env.nowNs();
            return present;
        }
        Channels.Channel added = channels.add(peer, env.nowNs());
        if (added == null) {
            tell(new Event.Refused(peer, 0, "too many peers at once"), env);
        } else if (borrowed) {
            ask(new Wish.Bind(0, peer), env);
        }
        return added;
    }

    private void carry(Channels.Channel channel, byte[] data, Env<? super DatagramOutput<Event>> env) {
        env.out(new DatagramOutput.Send<>(0, server, Turn.channelData(channel.number, data)));
        greetNs = env.nowNs() + SILENCE_NS;
    }

    private void received(Endpoint from, byte[] data, Env<? super DatagramOutput<Event>> env) {
        if (from.equals(server) && Turn.isChannelData(data)) {
            Channels.Channel channel = channels.of(Turn.channel(data));
            if (channel != null) {
                channel.usedNs = env.nowNs();
                tell(new Event.Came(channel.peer, Turn.content(data)), env);
            }
            return;
        }
        if (from.equals(server) && isIndication(data)) {
            indication(data, env);
            return;
        }
        Questions.Answer<Wish> answer = questions.received(0, from, data, said -> isSigned(said, data));
        if (answer == null) {
            return;
        }
        StunMessage message = answer.message();
        if (over) {
            // The server does not delete the allocation if the request had a stale nonce, so the request is repeated.
            if (answer.name() instanceof Wish.Refresh(int tries, int seconds) && seconds == 0) {
                asksAgain(answer.name(), message, env);
            }
            return;
        }
        unsigned = false;
        if (message.type() == StunMessage.Type.ERROR) {
            failed(answer.name(), message, env);
        } else if (key == null) {
            end(0, UNSIGNED, env);
        } else {
            granted(answer.name(), message, env);
        }
    }

    /** Verifies a response's integrity. Only the challenges for credentials or a new nonce are exempt. */
    private boolean isSigned(StunMessage answer, byte[] data) {
        Bytes signed = key;
        int code = answer.type() == StunMessage.Type.ERROR
                ? answer.failure().map(StunMessage.Failure::code).orElse(0)
                : 0;
        boolean good = signed == null
                || code == Turn.UNAUTHORIZED
                || code == Turn.STALE_NONCE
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
            if (message.method() == Turn.DATA
                    && named
                    && content.isPresent()
                    && message.unknown(Turn.OF_INDICATIONS).isEmpty()) {
                tell(new Event.Came(peer.get(), content.get().toArray()), env);
            }
        } catch (IllegalArgumentException malformed) {
            // The indication is treated as lost.
        }
    }

    private void granted(Wish wish, StunMessage answer, Env<? super DatagramOutput<Event>> env) {
        switch (wish) {
            case Wish.Allocate allocate -> {
                Optional<Endpoint> relayed = answer.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS);
                if (relayed.isEmpty()) {
                    end(0, "the server's Allocate response contains no relayed address", env);
                    return;
                }
                borrowed = true;
                greetNs = env.nowNs() + SILENCE_NS;
                again(answer, env);
                tell(new Event.Borrowed(relayed.get(), answer.mapped().orElse(relayed.get())), env);
                channels.peers().forEach(peer -> ask(new Wish.Bind(0, peer), env));
            }
            case Wish.Refresh refresh -> again(answer, env);
            case Wish.Bind(int tries, Endpoint peer) -> {
                Channels.Channel channel = channels.of(peer);
                if (channel != null) {
                    channel.open(env.nowNs()).forEach(data -> carry(channel, data, env));
                }
            }
        }
    }

    /** Schedules the refresh of the allocation. */
    private void again(StunMessage answer, Env<?> env) {
        long seconds =
                Integer.toUnsignedLong(answer.number(StunAttribute.LIFETIME).orElse(SECONDS_DEFAULT));
        refreshNs = env.nowNs() + Math.max(1, Math.max(seconds / 2, seconds - EARLIER_SECONDS)) * SECOND;
    }

    /** Repeats the request if the response is only a challenge with a new nonce, and returns whether it did. */
    private boolean asksAgain(Wish wish, StunMessage answer, Env<? super DatagramOutput<Event>> env) {
        int code = answer.failure().map(StunMessage.Failure::code).orElse(0);
        boolean stale = code == Turn.STALE_NONCE || (code == Turn.UNAUTHORIZED && key == null);
        Optional<String> fresh = answer.text(StunAttribute.NONCE);
        if (stale && fresh.isPresent()) {
            nonce = fresh.get();
            realm = answer.text(StunAttribute.REALM).orElse(realm);
            key = StunSeal.longTermKey(user, realm, password);
            Wish next = oncemore(wish);
            if (next != null) {
                ask(next, env);
                return true;
            }
        }
        return false;
    }

    private void failed(Wish wish, StunMessage answer, Env<? super DatagramOutput<Event>> env) {
        if (asksAgain(wish, answer, env)) {
            return;
        }
        StunMessage.Failure failure = answer.failure().orElse(new StunMessage.Failure(0, "no reason given"));
        if (failure.code() != Turn.ALLOCATION_MISMATCH && wish instanceof Wish.Bind(int tries, Endpoint peer)) {
            channels.remove(peer, env.nowNs());
            tell(new Event.Refused(peer, failure.code(), failure.reason()), env);
        } else {
            end(failure.code(), failure.reason(), env);
        }
    }

    private static @Nullable Wish oncemore(Wish wish) {
        return switch (wish) {
            case Wish.Allocate(int tries) -> tries < TRIES ? new Wish.Allocate(tries + 1) : null;
            case Wish.Refresh(int tries, int seconds) -> tries < TRIES ? new Wish.Refresh(tries + 1, seconds) : null;
            case Wish.Bind(int tries, Endpoint peer) -> tries < TRIES ? new Wish.Bind(tries + 1, peer) : null;
        };
    }

    private void ask(Wish wish, Env<? super DatagramOutput<Event>> env) {
        List<StunAttribute> attributes = new ArrayList<>();
        int method = switch (wish) {
            case Wish.Allocate allocate -> {
                attributes.add(StunAttribute.number(StunAttribute.REQUESTED_TRANSPORT, Turn.UDP));
                yield Turn.ALLOCATE;
            }
            case Wish.Refresh(int tries, int seconds) -> {
                attributes.add(StunAttribute.number(StunAttribute.LIFETIME, seconds));
                yield Turn.REFRESH;
            }
            case Wish.Bind bind -> Turn.CHANNEL_BIND;
        };
        Bytes transaction = Turn.transaction(env.random());
        if (wish instanceof Wish.Bind(int tries, Endpoint peer)) {
            Channels.Channel channel = channels.of(peer);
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
        questions.ask(wish, Questions.Path.straight(0, server), request, encoded, env);
    }

    private void tick(Env<? super DatagramOutput<Event>> env) {
        for (Wish silent : questions.again(env)) {
            if (!over && silent instanceof Wish.Bind(int tries, Endpoint peer)) {
                channels.remove(peer, env.nowNs());
                tell(new Event.Refused(peer, 0, "the server does not answer"), env);
            } else {
                end(0, unsigned ? UNSIGNED : server + " does not answer", env);
            }
        }
        if (!over && refreshNs <= env.nowNs()) {
            refreshNs = Env.NEVER;
            ask(new Wish.Refresh(0, SECONDS_DEFAULT), env);
        }
        if (greetNs <= env.nowNs()) {
            greetNs = env.nowNs() + SILENCE_NS;
            StunMessage greeting = new StunMessage(
                    StunMessage.Type.INDICATION, StunMessage.BINDING, Turn.transaction(env.random()), List.of());
            env.out(new DatagramOutput.Send<>(0, server, StunCodec.encode(greeting)));
        }
        channels.due(env.nowNs()).forEach(peer -> ask(new Wish.Bind(0, peer), env));
    }

    private void end(int code, String reason, Env<? super DatagramOutput<Event>> env) {
        if (!over) {
            over = true;
            refreshNs = Env.NEVER;
            greetNs = Env.NEVER;
            channels.clear();
            tell(new Event.Ended(code, reason), env);
        }
    }

    private static void tell(Event event, Env<? super DatagramOutput<Event>> env) {
        env.out(new DatagramOutput.Notify<>(event));
    }

    @Override
    public long deadlineNs() {
        return Math.min(questions.nextNs(), Math.min(Math.min(refreshNs, greetNs), channels.nextNs()));
    }

    /** Returns the number of dropped datagrams, by reason. */
    public SortedMap<String, Long> counters() {
        return questions.counters();
    }
}
