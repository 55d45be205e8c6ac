package dev.starling.internal.nat.stun;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.nat.behavior.NatReport;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom a check sends to; what it finds is tested in the simulated world. */
class NatCheckMachineTest {
    private static final Endpoint SERVER = Endpoint.parse("192.0.2.1:3478");
    private static final Endpoint SEEN = Endpoint.parse("203.0.113.9:50000");

    private final Bench<NatReport> bench = new Bench<>();

    /** Runs a check of one reflector to its end; where it has sent to. */
    private Set<Endpoint> sentTo(Endpoint seen, Endpoint other) {
        NatCheckMachine check = new NatCheckMachine(List.of(SERVER), List.of());
        for (int socket = 0; socket < 100; socket++) {
            check.handle(
                    new DatagramInput.SocketOpened<>(socket, Endpoint.parse("10.0.0.2:" + (40_000 + socket))), bench);
        }
        Set<Endpoint> all = new LinkedHashSet<>();
        for (int step = 0; bench.told().isEmpty(); step++) {
            assertThat(step).as("it ends").isLessThan(1000);
            for (DatagramOutput.Send<NatReport> send : bench.sent()) {
                all.add(send.to());
                StunMessage message = StunCodec.decode(send.data());
                if (send.to().equals(SERVER) && message.type() == StunMessage.Type.REQUEST) {
                    StunMessage answer = message.answer(
                            StunMessage.Type.SUCCESS,
                            List.of(
                                    StunAttribute.address(StunAttribute.MAPPED_ADDRESS, seen),
                                    StunAttribute.address(StunAttribute.OTHER_ADDRESS, other)));
                    check.handle(new DatagramInput.Received<>(send.socket(), SERVER, StunCodec.encode(answer)), bench);
                }
            }
            if (check.deadlineNs() != Env.NEVER) {
                bench.nowNs = Math.max(bench.nowNs, check.deadlineNs());
                check.handle(new DatagramInput.Tick<>(), bench);
            }
        }
        return all;
    }

    @Test
    void a_server_s_other_sockets_are_asked() {
        assertThat(sentTo(SEEN, Endpoint.parse("192.0.2.2:3479")))
                .containsExactlyInAnyOrder(
                        SERVER,
                        Endpoint.parse("192.0.2.1:3479"),
                        Endpoint.parse("192.0.2.2:3478"),
                        Endpoint.parse("192.0.2.2:3479"),
                        SEEN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1:22",
                "10.0.0.1:53",
                "169.254.1.1:80",
                "224.0.0.251:5353",
                "255.255.255.255:9",
                "0.0.0.0:5000",
                "192.0.2.2:0",
                "192.0.2.2:3478",
                "192.0.2.1:3479",
                "[2001:db8::1]:3479"
            })
    void a_server_cannot_send_us_where_it_cannot_be(String other) {
        assertThat(sentTo(SEEN, Endpoint.parse(other))).containsExactlyInAnyOrder(SERVER, SEEN);
        assertThat(sentTo(Endpoint.parse(other), SERVER))
                .as("to our outer address")
                .allMatch(this::isPublic);
    }

    private boolean isPublic(Endpoint to) {
        return Set.of("192.0.2.1", "192.0.2.2").contains(to.ip().toString());
    }

    @Test
    void a_check_has_somebody_to_ask_and_not_too_many() {
        assertThatThrownBy(() -> new NatCheckMachine(List.of(), List.of())).hasMessageContaining("1 to 16");
        assertThatThrownBy(() -> new NatCheckMachine(Collections.nCopies(17, SERVER), List.of()))
                .hasMessageContaining("17");
    }
}
