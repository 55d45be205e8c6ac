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
 * Borrows an address from a TURN server as soon as its first socket is open, keeps it, and talks to others from there, each by a channel
 * of its own.
 */
public final class TurnClientMachine
        implements Machine<DatagramInput<TurnClientMachine.Command>, DatagramOutput<TurnClientMachine.Event>> {
    /** What an application wants. */
    public sealed interface Command {
        /** Sends a datagram from the borrowed address; the first ones wait for the server's leave. */
        record Send(Endpoint to, byte[] data) implements Command {}

        /** Lets somebody send to the borrowed address before we have sent anything to him. */
        record Allow(Endpoint peer) implements Command {}

        /** Gives the address back. */
        record Leave() implements Command {}
    }

    /** What a client has to tell. */
    public sealed interface Event {
        /**
         * The address is ours.
         *
         * @param relayed where others reach us
         * @param seen where the server sees us
         */
        record Borrowed(Endpoint relayed, Endpoint seen) implements Event {}

        /** Somebody has sent this to the borrowed address. */
        record Came(Endpoint from, byte[] data) implements Event {}

        /** The server does not carry anything to this peer; what waited for it is lost. */
        record Refused(Endpoint peer, int code, String reason) implements Event {}

        /**
         * There is no address, or not any more.
         *
         * @param code of the server, 300…699; 0 for another reason
         */
        record Ended(int code, String reason) implements Event {}
    }

    /** What a request is for. */
    private sealed interface Wish {
        record Allocate(int tries) implements Wish {}

        record Refresh(int tries, int seconds) implements Wish {}

        record Bind(int tries, Endpoint peer) implements Wish {}
    }

    private static final long SECOND = 1_000_000_000L;
    private static final String UNSIGNED = "the server's answer is not signed with the password";
    private static final int TRIES = 3;
    private static final int SECONDS_DEFAULT = 600;
    /** A NAT forgets who is silent for longer (RFC 8445 §11). */
    private static final long SILENCE_NS = 15 * SECOND;

    /** Before an allocation ends: time for all that {@link StunPatience#STANDARD} sends. */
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
    /** Whether all answers since the last good one were not signed. */
    private boolean unsigned;

    private boolean borrowed;
    private boolean over;

    /** @param server where a TURN server listens for UDP */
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
                end(0, "given back", env);
            }
        }
    }

    /** The way to a peer, asked for when it is new; null where there can be no more. */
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
            // The server keeps what was given back under a nonce that is stale.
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

    /** Only what asks for a password or a nonce cannot be. */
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

    /** From a peer that the server lets in although its channel has not been answered yet. */
    private void indication(byte[] data, Env<? super DatagramOutput<Event>> env) {
        try {
            StunMessage message = StunCodec.decode(data);
            Optional<Endpoint> peer = message.xorAddress(StunAttribute.XOR_PEER_ADDRESS);
            Optional<Bytes> content = message.value(StunAttribute.DATA);
            // RFC 8656 §11.4: not from somebody whom we have not named, whatever the server lets in.
            boolean named = peer.filter(at -> channels.hasAnyAt(at.ip())).isPresent();
            if (message.method() == Turn.DATA
                    && named
                    && content.isPresent()
                    && message.unknown(Turn.OF_INDICATIONS).isEmpty()) {
                tell(new Event.Came(peer.get(), content.get().toArray()), env);
            }
        } catch (IllegalArgumentException malformed) {
            // As if it had been lost on its way.
        }
    }

    private void granted(Wish wish, StunMessage answer, Env<? super DatagramOutput<Event>> env) {
        switch (wish) {
            case Wish.Allocate allocate -> {
                Optional<Endpoint> relayed = answer.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS);
                if (relayed.isEmpty()) {
                    end(0, "the server lends an address and does not say which", env);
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

    /** Keeps what is borrowed. */
    private void again(StunMessage answer, Env<?> env) {
        long seconds =
                Integer.toUnsignedLong(answer.number(StunAttribute.LIFETIME).orElse(SECONDS_DEFAULT));
        refreshNs = env.nowNs() + Math.max(1, Math.max(seconds / 2, seconds - EARLIER_SECONDS)) * SECOND;
    }

    /** Where the answer only wants another nonce. */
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

    /** What was dropped, by reason. */
    public SortedMap<String, Long> counters() {
        return questions.counters();
    }
}
