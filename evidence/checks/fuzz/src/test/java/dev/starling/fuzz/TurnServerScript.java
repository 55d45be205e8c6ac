package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.TurnLimits;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunSeal;
import dev.starling.internal.nat.turn.TurnServerMachine;
import dev.starling.internal.nat.turn.TurnUsers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A TURN server among clients, peers and sockets that do what a script says. Who has not signed gets three times his bytes at most and
 * nothing is carried for him; a lent socket serves one client; nothing goes into a private network; and in the end all is given back.
 */
final class TurnServerScript extends ScriptEnv<DatagramOutput<Void>> {
    static final Endpoint SERVER = Endpoint.parse("192.0.2.1:3478");
    static final Bytes KEY = StunSeal.longTermKey("ann", "starling", "secret");
    static final List<Endpoint> PEERS = List.of(
            Endpoint.parse("203.0.113.9:5000"),
            Endpoint.parse("203.0.113.9:5001"),
            Endpoint.parse("203.0.113.10:5000"),
            Endpoint.parse("203.0.113.11:5000"),
            Endpoint.parse("10.0.0.1:5000"),
            Endpoint.parse("127.0.0.1:5000"),
            Endpoint.parse("[::ffff:10.0.0.1]:5000"),
            SERVER);

    private static final List<Endpoint> CLIENTS = List.of(
            Endpoint.parse("198.51.100.7:40000"),
            Endpoint.parse("198.51.100.7:40001"),
            Endpoint.parse("198.51.100.8:40000"));
    /** Allocate, Refresh, CreatePermission, ChannelBind, Send, Data, and none. */
    private static final List<Integer> METHODS = List.of(3, 4, 8, 9, 6, 7, 0x77);

    private static final TurnLimits LIMITS = TurnLimits.DEFAULT
            .allocations(5)
            .allocationsPerUser(2)
            .peers(2)
            .bytesPerSecond(2000)
            .requestsPerSecond(1000);
    private static final int FIRST_LENT = 4;

    private final Script script;
    private final TurnServerMachine server = new TurnServerMachine(
            new TurnUsers("starling", Map.of("ann", "secret"), Optional.of("shared")), LIMITS, IpAddress.ANY);
    private final Deque<DatagramOutput.OpenSocket<Void>> wanted = new ArrayDeque<>();
    /** The ports of those that are open. */
    private final Map<Integer, Integer> sockets = new TreeMap<>();
    /** To whom each was lent, by port. */
    private final Map<Integer, Endpoint> owners = new HashMap<>();

    private final Map<Endpoint, String> nonces = new HashMap<>();
    private final Set<Endpoint> signers = new HashSet<>();
    private Bytes token = Bytes.EMPTY;
    private int nextPort = 50_000;
    private DatagramInput.@Nullable Received<Void> cause;

    private TurnServerScript(byte[] input) {
        super(7);
        script = new Script(input);
    }

    static void run(byte[] input) {
        new TurnServerScript(input).run();
    }

    @Override
    public long epochMs() {
        return nowNs / 1_000_000;
    }

    private void run() {
        give(new DatagramInput.SocketOpened<>(0, SERVER));
        while (script.more()) {
            step();
            assertThat(server.counters().get("turn.allocations")).isLessThanOrEqualTo(LIMITS.allocations());
        }
        while (!wanted.isEmpty()) {
            open(false);
        }
        pass(2L * LIMITS.lifetimeSecondsMax());
        assertThat(sockets).as("all is given back").isEmpty();
        assertThat(server.deadlineNs()).isEqualTo(Env.NEVER);
    }

    private void step() {
        switch (script.number() % 8) {
            case 0 -> message(StunMessage.Type.REQUEST, /* signs= */ true);
            case 1 -> open(script.flag());
            case 2 -> message(script.of(List.of(StunMessage.Type.values())), /* signs= */ false);
            case 3 ->
                give(new DatagramInput.Received<>(
                        0, script.of(CLIENTS), script.text().toArray()));
            case 4 ->
                give(new DatagramInput.Received<>(
                        lent(), script.of(PEERS), script.text().toArray()));
            case 5 -> pass(5L * script.number());
            case 6 -> {
                int socket = lent();
                if (sockets.remove(socket) != null) {
                    give(new DatagramInput.SocketFailed<>(socket, "gone"));
                }
            }
            default ->
                give(new DatagramInput.Received<>(
                        0, script.of(CLIENTS), new byte[] {0x40, (byte) (script.number() % 3), 0, 1, 7}));
        }
    }

    private int lent() {
        return FIRST_LENT + script.number() % 6;
    }

    private void pass(long seconds) {
        nowNs += seconds * SECOND;
        give(new DatagramInput.Tick<>());
        assertThat(server.deadlineNs()).isGreaterThan(nowNs);
    }

    private void open(boolean fails) {
        DatagramOutput.OpenSocket<Void> next = wanted.poll();
        if (next == null) {
            return;
        }
        if (fails || sockets.containsValue(next.port())) {
            give(new DatagramInput.SocketFailed<>(next.socket(), "taken"));
            return;
        }
        nextPort += 3;
        int port = next.port() == 0 ? nextPort : next.port();
        assertThat(sockets.put(next.socket(), port))
                .as("a number that is in use")
                .isNull();
        give(new DatagramInput.SocketOpened<>(next.socket(), new Endpoint(SERVER.ip(), port)));
    }

    private void message(StunMessage.Type type, boolean signs) {
        Endpoint from = script.of(CLIENTS);
        int method = script.of(METHODS);
        byte[] id = new byte[StunMessage.TRANSACTION_BYTES];
        id[0] = (byte) script.number();
        List<StunAttribute> all = new ArrayList<>();
        for (int i = script.number() % 4; i > 0; i--) {
            all.add(attribute(Bytes.of(id)));
        }
        if (signs) {
            // As every client begins.
            StunAttribute udp = StunAttribute.number(StunAttribute.REQUESTED_TRANSPORT, 17 << 24);
            give(new DatagramInput.Received<>(
                    0, from, StunCodec.encode(new StunMessage(type, 3, Bytes.of(id), List.of(udp)))));
            all.add(udp);
            all.add(StunAttribute.text(StunAttribute.USERNAME, "ann"));
            all.add(StunAttribute.text(StunAttribute.REALM, "starling"));
            all.add(StunAttribute.text(StunAttribute.NONCE, nonces.getOrDefault(from, "")));
            signers.add(from);
        }
        byte[] data = StunCodec.encode(new StunMessage(type, method, Bytes.of(id), all));
        give(new DatagramInput.Received<>(0, from, signs ? StunSeal.SHA1.sign(data, KEY) : data));
    }

    private StunAttribute attribute(Bytes id) {
        return switch (script.number() % 8) {
            case 0 -> StunAttribute.xorAddress(StunAttribute.XOR_PEER_ADDRESS, script.of(PEERS), id);
            case 1 -> StunAttribute.port(StunAttribute.CHANNEL_NUMBER, 0x4000 + script.number() % 3);
            case 2 -> new StunAttribute(StunAttribute.DATA, script.text());
            case 3 -> StunAttribute.number(StunAttribute.LIFETIME, (int) script.u32());
            case 4 -> new StunAttribute(StunAttribute.EVEN_PORT, script.bytes(1));
            case 5 -> new StunAttribute(StunAttribute.RESERVATION_TOKEN, token);
            default -> new StunAttribute(script.u16(), script.text());
        };
    }

    private void give(DatagramInput<Void> input) {
        cause = input instanceof DatagramInput.Received<Void> received ? received : null;
        server.handle(input, this);
    }

    @Override
    public void out(DatagramOutput<Void> output) {
        switch (output) {
            case DatagramOutput.Send<Void> send -> {
                if (send.socket() < FIRST_LENT) {
                    toClient(send);
                } else {
                    toPeer(send);
                }
            }
            case DatagramOutput.OpenSocket<Void> open -> wanted.add(open);
            case DatagramOutput.CloseSocket<Void> close -> sockets.remove(close.socket());
            case DatagramOutput.Notify<Void> none -> throw new AssertionError(none);
        }
    }

    private void toPeer(DatagramOutput.Send<Void> send) {
        assertThat(PEERS.subList(4, PEERS.size())).doesNotContain(send.to());
        assertThat(send.to().ip().isPrivate() || send.to().ip().isLoopback()).isFalse();
        assertThat(cause).isNotNull();
        assertThat(owners.get(sockets.get(send.socket())))
                .as("whose socket it is")
                .isEqualTo(cause.from());
    }

    private void toClient(DatagramOutput.Send<Void> send) {
        DatagramInput.Received<Void> by = cause;
        if (by != null && by.socket() >= FIRST_LENT) {
            assertThat(send.to()).isEqualTo(owners.get(sockets.get(by.socket())));
            return;
        }
        if (!StunSeal.SHA1.isValid(send.data(), KEY)) {
            assertThat(by).isNotNull();
            assertThat(send.to().ip()).isEqualTo(by.from().ip());
            assertThat(send.data().length).isLessThanOrEqualTo(3 * by.data().length);
        }
        StunMessage answer = StunCodec.decode(send.data());
        answer.text(StunAttribute.NONCE).ifPresent(nonce -> nonces.put(send.to(), nonce));
        answer.value(StunAttribute.RESERVATION_TOKEN).ifPresent(given -> token = given);
        answer.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS).ifPresent(relayed -> {
            assertThat(signers).contains(send.to());
            assertThat(sockets).as("what is lent is open").containsValue(relayed.port());
            owners.put(relayed.port(), send.to());
        });
    }
}
