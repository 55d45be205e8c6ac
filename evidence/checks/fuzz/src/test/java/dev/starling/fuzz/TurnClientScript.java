package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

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
import dev.starling.internal.nat.turn.TurnClientMachine;
import dev.starling.internal.nat.turn.TurnClientMachine.Command;
import dev.starling.internal.nat.turn.TurnClientMachine.Event;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A TURN client whose server answers as a script says. It sends to its server alone, borrows only on a signed word, hands on only what comes from
 * peers that it has named, ends once, and comes to an end when the server falls silent.
 */
final class TurnClientScript extends ScriptEnv<DatagramOutput<Event>> {
    private static final Endpoint SERVER = TurnServerScript.SERVER;
    private static final List<Endpoint> PEERS = TurnServerScript.PEERS;
    private static final List<Integer> ERRORS = List.of(401, 438, 437, 403, 400, 508);
    private static final int TICKS_MAX = 2000;

    private final Script script;
    private final TurnClientMachine client = new TurnClientMachine(SERVER, "ann", "secret");
    private final List<StunMessage> requests = new ArrayList<>();
    private final Set<IpAddress> named = new HashSet<>();
    private boolean signing;
    private int borrowed;
    private int ended;

    private TurnClientScript(byte[] input) {
        super(9);
        script = new Script(input);
    }

    static void run(byte[] input) {
        new TurnClientScript(input).run();
    }

    private void run() {
        client.handle(new DatagramInput.SocketOpened<>(0, Endpoint.parse("10.0.0.2:40000")), this);
        while (script.more()) {
            step();
        }
        // A server may have promised the address for years.
        client.handle(new DatagramInput.Command<>(new Command.Leave()), this);
        for (int ticks = 0; client.deadlineNs() != Env.NEVER; ticks++) {
            assertThat(ticks).as("it ends").isLessThan(TICKS_MAX);
            tick();
        }
        assertThat(ended).isEqualTo(1);
    }

    private void step() {
        switch (script.number() % 8) {
            case 0 -> answer(StunMessage.Type.SUCCESS);
            case 1 -> answer(StunMessage.Type.ERROR);
            case 2 -> tick();
            case 3 -> {
                Endpoint peer = script.of(PEERS);
                named.add(peer.ip());
                client.handle(
                        new DatagramInput.Command<>(
                                new Command.Send(peer, script.text().toArray())),
                        this);
            }
            case 4 -> give(script.text().toArray());
            case 5 -> give(new byte[] {0x40, (byte) script.number(), 0, 1, 7});
            case 6 -> {
                Bytes id = requests.getFirst().transaction();
                StunAttribute peer = StunAttribute.xorAddress(StunAttribute.XOR_PEER_ADDRESS, script.of(PEERS), id);
                StunAttribute data = new StunAttribute(StunAttribute.DATA, script.text());
                give(StunCodec.encode(new StunMessage(StunMessage.Type.INDICATION, 7, id, List.of(peer, data))));
            }
            default -> client.handle(new DatagramInput.Command<>(new Command.Leave()), this);
        }
    }

    private void answer(StunMessage.Type type) {
        StunMessage request = requests.get(requests.size() - 1 - script.number() % requests.size());
        signing = !script.flag();
        List<StunAttribute> all = new ArrayList<>();
        if (type == StunMessage.Type.ERROR) {
            all.add(StunAttribute.error(script.of(ERRORS), "no"));
        }
        for (int i = script.number() % 3; i > 0; i--) {
            all.add(
                    script.flag()
                            ? new StunAttribute(script.u16(), script.text())
                            : StunAttribute.number(StunAttribute.LIFETIME, (int) script.u32()));
        }
        all.add(StunAttribute.text(StunAttribute.REALM, "starling"));
        all.add(StunAttribute.text(StunAttribute.NONCE, "nonce"));
        all.add(StunAttribute.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS, SERVER, request.transaction()));
        byte[] data = StunCodec.encode(request.answer(type, all));
        give(signing ? StunSeal.SHA1.sign(data, TurnServerScript.KEY) : data);
        signing = false;
    }

    private void give(byte[] data) {
        client.handle(new DatagramInput.Received<>(0, SERVER, data), this);
    }

    private void tick() {
        if (client.deadlineNs() != Env.NEVER) {
            nowNs = Math.max(nowNs, client.deadlineNs());
            client.handle(new DatagramInput.Tick<>(), this);
        }
    }

    @Override
    public void out(DatagramOutput<Event> output) {
        switch (output) {
            case DatagramOutput.Send<Event> send -> {
                assertThat(send.to()).isEqualTo(SERVER);
                if (StunCodec.isStun(send.data())) {
                    Optional.of(StunCodec.decode(send.data()))
                            .filter(said -> said.type() == StunMessage.Type.REQUEST)
                            .ifPresent(requests::add);
                }
            }
            case DatagramOutput.Notify<Event>(Event event) -> told(event);
            case DatagramOutput.OpenSocket<Event> open -> throw new AssertionError(open);
            case DatagramOutput.CloseSocket<Event> close -> throw new AssertionError(close);
        }
    }

    private void told(Event event) {
        assertThat(ended).as("%s after the end", event).isZero();
        switch (event) {
            case Event.Borrowed lent -> {
                assertThat(signing).isTrue();
                assertThat(++borrowed).isEqualTo(1);
            }
            case Event.Came came -> assertThat(named).contains(came.from().ip());
            case Event.Refused refused ->
                assertThat(named).contains(refused.peer().ip());
            case Event.Ended end -> ended++;
        }
    }
}
