package dev.starling.internal.nat.stun;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a server answers, from where, to whom, and how much. */
class StunServerMachineTest {
    private static final List<Endpoint> FOUR = List.of(
            Endpoint.parse("192.0.2.1:3478"),
            Endpoint.parse("192.0.2.1:3479"),
            Endpoint.parse("192.0.2.2:3478"),
            Endpoint.parse("192.0.2.2:3479"));
    private static final Endpoint ASKER = Endpoint.parse("198.51.100.7:40000");
    private static final Endpoint ASKER_6 = Endpoint.parse("[2001:db8::7]:40000");

    private final SplittableRandom random = new SplittableRandom(1);
    private final Bench<Void> bench = new Bench<>();
    private StunServerMachine server = server(FOUR);

    private StunServerMachine server(List<Endpoint> sockets) {
        StunServerMachine made = new StunServerMachine(StunServerMachine.Config.DEFAULT);
        for (int i = 0; i < sockets.size(); i++) {
            made.handle(new DatagramInput.SocketOpened<>(i, sockets.get(i)), bench);
        }
        return made;
    }

    private List<DatagramOutput.Send<Void>> give(int socket, Endpoint from, byte[] data) {
        server.handle(new DatagramInput.Received<>(socket, from, data), bench);
        return bench.sent();
    }

    private DatagramOutput.Send<Void> ask(int socket, StunAttribute... attributes) {
        byte[] request = StunCodec.encode(StunMessage.binding(random, attributes));
        List<DatagramOutput.Send<Void>> answers = give(socket, ASKER, request);
        assertThat(answers).hasSize(1);
        assertThat(answers.getFirst().data().length).isLessThanOrEqualTo(3 * request.length);
        return answers.getFirst();
    }

    private static StunMessage read(DatagramOutput.Send<Void> answer) {
        return StunCodec.decode(answer.data());
    }

    @Test
    void a_binding_request_is_answered_with_where_it_came_from() {
        StunMessage request = StunMessage.binding(random);
        DatagramOutput.Send<Void> answer =
                give(0, ASKER, StunCodec.encode(request)).getFirst();
        assertThat(answer.to()).isEqualTo(ASKER);
        assertThat(answer.socket()).isZero();
        assertThat(read(answer).type()).isEqualTo(StunMessage.Type.SUCCESS);
        assertThat(read(answer).transaction()).isEqualTo(request.transaction());
        assertThat(read(answer).xorAddress(StunAttribute.XOR_MAPPED_ADDRESS)).contains(ASKER);
        assertThat(read(answer).address(StunAttribute.OTHER_ADDRESS)).contains(FOUR.get(3));
        assertThat(read(answer).address(StunAttribute.RESPONSE_ORIGIN)).contains(FOUR.get(0));
    }

    /** RFC 5780 §6.1, table 1. */
    @ParameterizedTest(name = "asked at {0} with flags {1}: from {2}")
    @CsvSource({"0,0,0", "0,2,1", "0,4,2", "0,6,3", "1,2,0", "1,6,2", "2,4,0", "3,6,0"})
    void the_answer_comes_from_the_socket_that_is_asked_for(int asked, int flags, int sender) {
        DatagramOutput.Send<Void> answer = ask(asked, StunAttribute.number(StunAttribute.CHANGE_REQUEST, flags));
        assertThat(answer.socket()).isEqualTo(sender);
        assertThat(read(answer).address(StunAttribute.RESPONSE_ORIGIN)).contains(FOUR.get(sender));
        assertThat(read(answer).address(StunAttribute.OTHER_ADDRESS)).contains(FOUR.get(3 - asked));
    }

    @Test
    void a_server_with_one_address_names_no_other_and_refuses_to_change_it() {
        server = server(FOUR.subList(0, 2));
        assertThat(read(ask(0)).address(StunAttribute.OTHER_ADDRESS)).isEmpty();
        StunMessage refused = read(ask(0, StunAttribute.number(StunAttribute.CHANGE_REQUEST, 6)));
        assertThat(refused.failure().orElseThrow().code()).isEqualTo(420);
        assertThat(refused.value(StunAttribute.UNKNOWN_ATTRIBUTES)).contains(Bytes.fromHex("0003"));
        assertThat(ask(0, StunAttribute.number(StunAttribute.CHANGE_REQUEST, 2)).socket())
                .isEqualTo(1);
    }

    @Test
    void a_socket_at_all_addresses_does_not_pretend_to_know_its_own() {
        server = server(List.of(Endpoint.parse("0.0.0.0:3478")));
        StunMessage answer = read(ask(0));
        assertThat(answer.mapped()).contains(ASKER);
        assertThat(answer.address(StunAttribute.RESPONSE_ORIGIN)).isEmpty();
    }

    @Test
    void an_unknown_attribute_that_is_required_is_refused_with_420_and_others_are_passed_over() {
        StunMessage refused =
                read(ask(0, StunAttribute.text(0x7ffe, ""), StunAttribute.number(StunAttribute.DONT_FRAGMENT, 1)));
        assertThat(refused.type()).isEqualTo(StunMessage.Type.ERROR);
        assertThat(refused.failure()).contains(new StunMessage.Failure(420, "Unknown Attribute"));
        assertThat(refused.value(StunAttribute.UNKNOWN_ATTRIBUTES)).contains(Bytes.fromHex("7ffe001a"));
        assertThat(read(ask(0, StunAttribute.text(0xfffe, "?"))).mapped()).contains(ASKER);
    }

    @Test
    void another_port_may_be_answered_but_no_other_address() {
        DatagramOutput.Send<Void> answer = ask(0, StunAttribute.port(StunAttribute.RESPONSE_PORT, 7000));
        assertThat(answer.to()).isEqualTo(new Endpoint(ASKER.ip(), 7000));
        assertThat(read(ask(0, StunAttribute.port(StunAttribute.RESPONSE_PORT, 0)))
                        .failure()
                        .orElseThrow()
                        .code())
                .isEqualTo(400);
        StunAttribute responseAddress = StunAttribute.address(0x0002, Endpoint.parse("203.0.113.9:53"));
        DatagramOutput.Send<Void> refused = ask(0, responseAddress);
        assertThat(refused.to()).isEqualTo(ASKER);
        assertThat(read(refused).failure().orElseThrow().code()).isEqualTo(420);
    }

    @Test
    void padding_and_another_port_do_not_go_together() {
        StunMessage refused = read(ask(
                0,
                StunAttribute.text(StunAttribute.PADDING, "x".repeat(100)),
                StunAttribute.port(StunAttribute.RESPONSE_PORT, 7000)));
        assertThat(refused.failure().orElseThrow().code()).isEqualTo(400);
    }

    @Test
    void no_request_draws_more_than_three_times_its_bytes() {
        for (Endpoint asker : List.of(ASKER, ASKER_6)) {
            for (int length = 0; length < 80; length += 4) {
                for (int type : new int[] {StunAttribute.SOFTWARE, 0x7fff, StunAttribute.PADDING}) {
                    StunAttribute[] attributes = length == 0
                            ? new StunAttribute[0]
                            : new StunAttribute[] {StunAttribute.text(type, "x".repeat(length - 4))};
                    byte[] request = StunCodec.encode(StunMessage.binding(random, attributes));
                    bench.nowNs += 1_000_000_000;
                    for (byte[] each : List.of(request, StunSeal.fingerprint(request))) {
                        byte[] answer = give(0, asker, each).getFirst().data();
                        assertThat(answer.length).isLessThanOrEqualTo(3 * each.length);
                        if (type != 0x7fff || length == 0) {
                            assertThat(StunCodec.decode(answer).mapped()).contains(asker);
                        }
                    }
                }
            }
        }
    }

    @Test
    void a_request_with_a_fingerprint_gets_an_answer_with_one() {
        byte[] request = StunSeal.fingerprint(StunCodec.encode(StunMessage.binding(random)));
        byte[] answer = give(0, ASKER, request).getFirst().data();
        assertThat(StunFields.u16(answer, answer.length - 8)).isEqualTo(StunAttribute.FINGERPRINT);
        assertThat(StunCodec.decode(answer).mapped()).contains(ASKER);
    }

    @Test
    void a_client_of_rfc_3489_is_answered_in_its_own_words() {
        byte[] request = Bytes.fromHex("00010008000102030405060708090a0b0c0d0e0f0003000400000000")
                .toArray();
        StunMessage answer = StunCodec.decode(give(0, ASKER, request).getFirst().data());
        assertThat(answer.transaction()).isEqualTo(Bytes.fromHex("000102030405060708090a0b0c0d0e0f"));
        assertThat(answer.address(StunAttribute.MAPPED_ADDRESS)).contains(ASKER);
        assertThat(answer.address(StunAttribute.SOURCE_ADDRESS)).contains(FOUR.get(0));
        assertThat(answer.address(StunAttribute.CHANGED_ADDRESS)).contains(FOUR.get(3));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00",
                "000100042112a442000102030405060708090a0b8022ffff",
                "0101000c2112a442000102030405060708090a0b002000080001a147e112a643", // an answer: no two servers talk to
                // each other
                "001100002112a442000102030405060708090a0b", // an indication
                "000300002112a442000102030405060708090a0b" // Allocate
            })
    void what_is_no_binding_request_gets_silence(String hex) {
        assertThat(give(0, ASKER, Bytes.fromHex(hex).toArray())).isEmpty();
        assertThat(server.counters().keySet()).anyMatch(name -> name.startsWith("rejected."));
    }

    @ParameterizedTest
    @ValueSource(strings = {"198.51.100.7:0", "224.0.0.1:5000", "255.255.255.255:5000", "0.0.0.0:5000"})
    void who_cannot_be_answered_is_not(String source) {
        assertThat(give(0, Endpoint.parse(source), StunCodec.encode(StunMessage.binding(random))))
                .isEmpty();
        assertThat(server.counters()).containsEntry("rejected.bad-source", 1L);
    }

    @Test
    void a_network_that_asks_too_often_is_not_answered_and_others_are() {
        byte[] request = StunCodec.encode(StunMessage.binding(random));
        int answers = 0;
        for (int i = 0; i < 5000; i++) {
            answers += give(0, new Endpoint(IpAddress.ofIpv4(0xc6336400 + i % 250), 5000 + i), request)
                    .size();
        }
        assertThat(answers).isEqualTo(4 * StunServerMachine.Config.DEFAULT.requestsPerSecond());
        assertThat(server.counters()).containsEntry("rejected.rate", 5000L - answers);
        assertThat(give(0, Endpoint.parse("203.0.113.7:9"), request)).hasSize(1);
        bench.nowNs += 1_000_000_000;
        assertThat(give(0, ASKER, request)).hasSize(1);
    }

    @Test
    void all_networks_together_have_a_limit() {
        byte[] request = StunCodec.encode(StunMessage.binding(random));
        int answers = 0;
        for (int i = 0; i < 50_000; i++) {
            answers += give(0, new Endpoint(IpAddress.ofIpv4(0x0b000001 + (i << 8)), 5000), request)
                    .size();
        }
        assertThat(answers).isEqualTo(2 * StunServerMachine.Config.DEFAULT.requestsPerSecondInAll());
    }
}
