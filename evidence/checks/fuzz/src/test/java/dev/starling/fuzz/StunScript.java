package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.behavior.NatReport;
import dev.starling.internal.nat.stun.NatCheckMachine;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunServerMachine;
import java.util.ArrayList;
import java.util.List;

/**
 * A check whose reflectors answer as a script says: it ends with one report, and sends nowhere that no public reflector can name. Each
 * datagram of the script goes to a server, too, which never answers with more than three times its bytes.
 */
final class StunScript extends ScriptEnv<DatagramOutput<NatReport>> {
    private static final List<Endpoint> REFLECTORS = List.of(
            Endpoint.parse("192.0.2.1:3478"), Endpoint.parse("198.51.100.1:3478"), Endpoint.parse("203.0.113.1:3478"));
    private static final List<Integer> ADDRESSES =
            List.of(StunAttribute.MAPPED_ADDRESS, StunAttribute.OTHER_ADDRESS, StunAttribute.RESPONSE_ORIGIN);
    private static final int SENT_MAX = 2000;
    private static final int STEPS_MAX = 10_000;

    private final Script script;
    private final NatCheckMachine check = new NatCheckMachine(REFLECTORS, List.of());
    private final StunServerMachine server = new StunServerMachine(StunServerMachine.Config.DEFAULT);
    private final List<DatagramOutput.Send<NatReport>> requests = new ArrayList<>();
    private final List<Integer> wanted = new ArrayList<>();
    private int sent;
    private int reports;

    private StunScript(byte[] input) {
        super(5);
        script = new Script(input);
    }

    static void run(byte[] input) {
        new StunScript(input).run();
    }

    private void run() {
        serve(new DatagramInput.SocketOpened<>(0, REFLECTORS.getFirst()), 0);
        give(new DatagramInput.SocketOpened<>(0, Endpoint.parse("10.0.0.2:40000")));
        for (int socket : List.copyOf(wanted)) {
            give(
                    script.number() % 16 == 1
                            ? new DatagramInput.SocketFailed<>(socket, "none left")
                            : new DatagramInput.SocketOpened<>(
                                    socket, Endpoint.parse("10.0.0.2:" + (40_000 + socket))));
        }
        while (script.more()) {
            step();
        }
        for (int step = 0; reports == 0; step++) {
            assertThat(step).as("it ends").isLessThan(STEPS_MAX);
            tick();
        }
        assertThat(check.deadlineNs()).isEqualTo(Env.NEVER);
    }

    private void step() {
        switch (script.number() % 4) {
            case 0 -> tick();
            case 1 -> {
                byte[] data = script.text().toArray();
                give(new DatagramInput.Received<>(script.number() % 30, script.of(REFLECTORS), data));
                serve(new DatagramInput.Received<>(0, Endpoint.parse("192.0.2.9:5000"), data), data.length);
            }
            default -> {
                if (!requests.isEmpty()) {
                    answer(requests.get(script.number() % requests.size()));
                }
            }
        }
    }

    private void answer(DatagramOutput.Send<NatReport> request) {
        StunMessage asked = StunCodec.decode(request.data());
        List<StunAttribute> attributes = new ArrayList<>();
        for (int i = script.number() % 4; i > 0; i--) {
            attributes.add(
                    script.flag()
                            ? new StunAttribute(script.u16(), script.text())
                            : StunAttribute.address(script.of(ADDRESSES), endpoint()));
        }
        StunMessage.Type type = script.of(List.of(StunMessage.Type.SUCCESS, StunMessage.Type.ERROR));
        byte[] answer = StunCodec.encode(asked.answer(type, attributes));
        give(new DatagramInput.Received<>(request.socket(), script.flag() ? endpoint() : request.to(), answer));
    }

    private Endpoint endpoint() {
        IpAddress ip = script.flag()
                ? new IpAddress(script.u32() << 32 | script.u32(), script.u32() << 32 | script.u32(), false)
                : IpAddress.ofIpv4((int) script.u32());
        return new Endpoint(ip, script.u16());
    }

    private void tick() {
        if (check.deadlineNs() != Env.NEVER) {
            nowNs = Math.max(nowNs, check.deadlineNs());
            give(new DatagramInput.Tick<>());
        }
    }

    private void give(DatagramInput<Void> input) {
        check.handle(input, this);
    }

    private void serve(DatagramInput<Void> input, int bytes) {
        server.handle(input, as(output -> {
            if (output instanceof DatagramOutput.Send<?> answer) {
                assertThat(answer.data().length).isLessThanOrEqualTo(3 * bytes);
            }
        }));
    }

    @Override
    public void out(DatagramOutput<NatReport> output) {
        switch (output) {
            case DatagramOutput.Send<NatReport> send -> {
                IpAddress to = send.to().ip();
                assertThat(to.isPrivate() || to.isLoopback() || to.isWildcard() || to.isMulticastOrReserved())
                        .as("sent to %s", to)
                        .isFalse();
                assertThat(++sent).isLessThan(SENT_MAX);
                requests.add(send);
            }
            case DatagramOutput.OpenSocket<NatReport>(int socket, int port) -> wanted.add(socket);
            case DatagramOutput.Notify<NatReport>(NatReport report) ->
                assertThat(++reports).isEqualTo(1);
            case DatagramOutput.CloseSocket<NatReport> close -> {}
        }
    }
}
