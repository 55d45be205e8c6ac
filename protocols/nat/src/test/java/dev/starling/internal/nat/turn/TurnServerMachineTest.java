package dev.starling.internal.nat.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.AllowList;
import dev.starling.config.Refusal;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.internal.nat.stun.Bench;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunSeal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a server lends, to whom, and what it refuses (RFC 8656). */
class TurnServerMachineTest {
    private static final Endpoint SERVER = Endpoint.parse("192.0.2.1:3478");
    private static final Endpoint ANN = Endpoint.parse("198.51.100.7:40000");
    private static final Endpoint PEER = Endpoint.parse("203.0.113.9:5000");
    private static final StunAttribute UDP = StunAttribute.number(StunAttribute.REQUESTED_TRANSPORT, 17 << 24);
    private static final StunAttribute PAIR = new StunAttribute(StunAttribute.EVEN_PORT, Bytes.of((byte) 0x80));
    private static final Bytes KEY = StunSeal.longTermKey("ann", "starling", "secret");
    private static final TurnLimits LIMITS = TurnLimits.DEFAULT
            .allocations(6)
            .allocationsPerUser(3)
            .peers(2)
            .bytesPerSecond(2000)
            .requestsPerSecond(1000);

    private final Bench<Void> bench = new Bench<>();
    private final TurnServerMachine server = new TurnServerMachine(
            new TurnUsers("starling", Map.of("ann", "secret"), Optional.empty()), LIMITS, IpAddress.ANY);
    private int nextPort = 50_001;

    TurnServerMachineTest() {
        server.handle(new DatagramInput.SocketOpened<>(0, SERVER), bench);
    }

    private List<DatagramOutput.Send<Void>> give(Endpoint from, byte[] data) {
        server.handle(new DatagramInput.Received<>(0, from, data), bench);
        // The system opens what is wanted, at the next free port where any will do.
        for (var wanted = bench.wanted(); !wanted.isEmpty(); wanted = bench.wanted()) {
            for (DatagramOutput.OpenSocket<Void> open : wanted) {
                int port = open.port() == 0 ? nextPort += 2 : open.port();
                server.handle(new DatagramInput.SocketOpened<>(open.socket(), new Endpoint(SERVER.ip(), port)), bench);
            }
        }
        return bench.sent();
    }

    private static StunMessage request(int method, StunAttribute... attributes) {
        return new StunMessage(
                StunMessage.Type.REQUEST,
                method,
                TurnCodec.transaction(new Bench<Void>().random()),
                List.of(attributes));
    }

    private StunMessage stranger(Endpoint from, StunMessage request) {
        byte[] data = StunCodec.encode(request);
        List<DatagramOutput.Send<Void>> answers = give(from, data);
        assertThat(answers).hasSize(1);
        assertThat(answers.getFirst().data().length).isLessThanOrEqualTo(3 * data.length);
        return StunCodec.decode(answers.getFirst().data());
    }

    private String nonce(Endpoint from) {
        return stranger(from, request(TurnCodec.ALLOCATE, UDP))
                .text(StunAttribute.NONCE)
                .orElseThrow();
    }

    /** By somebody who knows the password. */
    private StunMessage ask(Endpoint from, int method, StunAttribute... attributes) {
        return ask(from, nonce(from), method, attributes);
    }

    private static byte[] signed(String nonce, int method, StunAttribute... attributes) {
        List<StunAttribute> all = new ArrayList<>(List.of(attributes));
        all.add(StunAttribute.text(StunAttribute.USERNAME, "ann"));
        all.add(StunAttribute.text(StunAttribute.REALM, "starling"));
        all.add(StunAttribute.text(StunAttribute.NONCE, nonce));
        return StunSeal.SHA1.sign(StunCodec.encode(request(method, all.toArray(StunAttribute[]::new))), KEY);
    }

    private StunMessage ask(Endpoint from, String nonce, int method, StunAttribute... attributes) {
        List<DatagramOutput.Send<Void>> answers = give(from, signed(nonce, method, attributes));
        assertThat(answers).hasSize(1);
        byte[] answer = answers.getFirst().data();
        StunMessage read = StunCodec.decode(answer);
        assertThat(StunSeal.SHA1.isValid(answer, KEY))
                .isEqualTo(read.failure().filter(f -> f.code() == 438).isEmpty());
        return read;
    }

    private static int code(StunMessage answer) {
        return answer.failure().map(StunMessage.Failure::code).orElse(0);
    }

    private static StunAttribute peer(Endpoint peer) {
        // All transactions of a bench begin alike.
        return StunAttribute.xorAddress(
                StunAttribute.XOR_PEER_ADDRESS, peer, TurnCodec.transaction(new Bench<Void>().random()));
    }

    @Test
    void a_stranger_learns_what_to_sign_in_an_answer_of_three_times_his_bytes_at_most() {
        StunMessage answer = stranger(ANN, request(TurnCodec.ALLOCATE));
        assertThat(code(answer)).isEqualTo(401);
        assertThat(answer.text(StunAttribute.REALM)).contains("starling");
        assertThat(answer.text(StunAttribute.NONCE)).isPresent();
    }

    @Test
    void whoever_knows_the_password_gets_an_address() {
        StunMessage answer = ask(ANN, TurnCodec.ALLOCATE, UDP);
        assertThat(answer.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS)
                        .orElseThrow()
                        .ip())
                .isEqualTo(SERVER.ip());
        assertThat(answer.mapped()).contains(ANN);
        assertThat(answer.number(StunAttribute.LIFETIME)).contains(600);
        assertThat(ask(ANN, TurnCodec.ALLOCATE, UDP).xorAddress(StunAttribute.XOR_RELAYED_ADDRESS))
                .as("the same request again")
                .isEqualTo(answer.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS));
    }

    @Test
    void a_nonce_is_good_for_its_asker_only_and_not_for_ever() {
        String nonce = nonce(ANN);
        assertThat(code(ask(new Endpoint(ANN.ip(), 40_001), nonce, TurnCodec.ALLOCATE, UDP)))
                .isEqualTo(438);
        bench.nowNs += 1_300_000_000_000L;
        StunMessage stale = ask(ANN, nonce, TurnCodec.ALLOCATE, UDP);
        assertThat(code(stale)).isEqualTo(438);
        assertThat(code(ask(ANN, stale.text(StunAttribute.NONCE).orElseThrow(), TurnCodec.ALLOCATE, UDP)))
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 400", "100663296, 442"}) // no transport; TCP
    void only_udp_is_carried(int transport, int code) {
        StunAttribute[] wanted = transport == 0
                ? new StunAttribute[0]
                : new StunAttribute[] {StunAttribute.number(StunAttribute.REQUESTED_TRANSPORT, transport)};
        assertThat(code(ask(ANN, TurnCodec.ALLOCATE, wanted))).isEqualTo(code);
    }

    /** As RTP and RTCP want it. */
    @Test
    void an_even_port_and_the_next_one_are_found_and_the_second_is_kept_for_its_token() {
        StunMessage answer = ask(ANN, TurnCodec.ALLOCATE, UDP, PAIR);
        int port = answer.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS)
                .orElseThrow()
                .port();
        assertThat(port).isEven();
        Bytes token = answer.value(StunAttribute.RESERVATION_TOKEN).orElseThrow();
        assertThat(ask(ANN, TurnCodec.ALLOCATE, UDP, PAIR).value(StunAttribute.RESERVATION_TOKEN))
                .as("the first answer was lost")
                .contains(token);
        Endpoint second = new Endpoint(ANN.ip(), 40_001);
        StunAttribute with = new StunAttribute(StunAttribute.RESERVATION_TOKEN, token);
        assertThat(ask(second, TurnCodec.ALLOCATE, UDP, with).xorAddress(StunAttribute.XOR_RELAYED_ADDRESS))
                .contains(new Endpoint(SERVER.ip(), port + 1));
        assertThat(code(ask(new Endpoint(ANN.ip(), 40_002), TurnCodec.ALLOCATE, UDP, with)))
                .isEqualTo(508);
    }

    @Test
    void one_user_does_not_get_everything() {
        for (int i = 0; i < LIMITS.allocationsPerUser(); i++) {
            assertThat(code(ask(new Endpoint(ANN.ip(), 1000 + i), TurnCodec.ALLOCATE, UDP)))
                    .isZero();
        }
        assertThat(code(ask(ANN, TurnCodec.ALLOCATE, UDP))).isEqualTo(486);
        Endpoint elsewhere = Endpoint.parse("198.51.100.8:40000");
        assertThat(code(ask(elsewhere, TurnCodec.ALLOCATE, UDP))).isZero();
        StunAttribute over = StunAttribute.number(StunAttribute.LIFETIME, 0);
        assertThat(code(ask(new Endpoint(ANN.ip(), 1000), TurnCodec.REFRESH, over)))
                .isZero();
        assertThat(code(ask(ANN, TurnCodec.ALLOCATE, UDP)))
                .as("one was given back")
                .isZero();
    }

    @Test
    void ports_that_are_kept_for_tokens_count_for_their_user() {
        StunAttribute over = StunAttribute.number(StunAttribute.LIFETIME, 0);
        List<Integer> codes = new ArrayList<>();
        for (int i = 0; i < LIMITS.allocations(); i++) {
            codes.add(code(ask(ANN, TurnCodec.ALLOCATE, UDP, PAIR)));
            ask(ANN, TurnCodec.REFRESH, over);
        }
        assertThat(codes).containsExactly(0, 0, 486, 486, 486, 486);
        assertThat(code(ask(Endpoint.parse("198.51.100.8:40000"), TurnCodec.ALLOCATE, UDP)))
                .isZero();
        bench.nowNs += 31_000_000_000L;
        assertThat(code(ask(ANN, TurnCodec.ALLOCATE, UDP, PAIR)))
                .as("they were let go")
                .isZero();
    }

    @Test
    void who_has_all_that_he_may_have_still_gets_the_port_that_is_kept_for_him() {
        Bytes token = ask(ANN, TurnCodec.ALLOCATE, UDP, PAIR)
                .value(StunAttribute.RESERVATION_TOKEN)
                .orElseThrow();
        assertThat(code(ask(new Endpoint(ANN.ip(), 1000), TurnCodec.ALLOCATE, UDP)))
                .isZero();
        StunAttribute with = new StunAttribute(StunAttribute.RESERVATION_TOKEN, token);
        assertThat(code(ask(new Endpoint(ANN.ip(), 1001), TurnCodec.ALLOCATE, UDP, with)))
                .isZero();
        assertThat(code(ask(new Endpoint(ANN.ip(), 1002), TurnCodec.ALLOCATE, UDP)))
                .isEqualTo(486);
    }

    @Test
    void datagrams_between_two_allocations_need_both_permissions_and_no_hairpinning() {
        Endpoint ben = Endpoint.parse("198.51.100.8:40000");
        Endpoint annsRelay = ask(ANN, TurnCodec.ALLOCATE, UDP)
                .xorAddress(StunAttribute.XOR_RELAYED_ADDRESS)
                .orElseThrow();
        Endpoint bensRelay = ask(ben, TurnCodec.ALLOCATE, UDP)
                .xorAddress(StunAttribute.XOR_RELAYED_ADDRESS)
                .orElseThrow();
        ask(
                ANN,
                TurnCodec.CHANNEL_BIND,
                peer(bensRelay),
                StunAttribute.number(StunAttribute.CHANNEL_NUMBER, 0x4000 << 16));
        byte[] datagram = TurnCodec.channelData(0x4000, new byte[] {7});
        assertThat(give(ANN, datagram)).as("without Ben's permission").isEmpty();

        ask(ben, TurnCodec.CREATE_PERMISSION, peer(annsRelay));
        assertThat(give(ANN, datagram)).singleElement().satisfies(sent -> {
            assertThat(sent.to()).isEqualTo(ben);
            assertThat(StunCodec.decode(sent.data()).xorAddress(StunAttribute.XOR_PEER_ADDRESS))
                    .contains(annsRelay);
        });

        ask(ben, TurnCodec.REFRESH, StunAttribute.number(StunAttribute.LIFETIME, 0));
        assertThat(give(ANN, datagram)).as("after Ben's allocation has ended").isEmpty();
    }

    @Test
    void nobody_gets_to_the_servers_second_address() {
        Endpoint second = Endpoint.parse("192.0.2.2:3478");
        server.handle(new DatagramInput.SocketOpened<>(2, second), bench);
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        assertThat(code(ask(ANN, TurnCodec.CREATE_PERMISSION, peer(second)))).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1, 10.0.7.7, 169.254.7.7", "fd00::1, fd00::7, fe80::7"})
    void a_server_in_a_private_network_serves_that_one_only_if_it_is_named(String own, String near, String onLink) {
        PeerAddressFilter peers = new PeerAddressFilter(IpAddress.parse(own), List.of());
        assertThat(peers.allows(IpAddress.parse(near))).isFalse();
        assertThat(peers.allows(IpAddress.parse(own))).as("other allocations").isTrue();
        peers.open(List.of(new Subnet(IpAddress.parse(own), 16), new Subnet(IpAddress.parse(onLink), 16)));
        assertThat(peers.allows(IpAddress.parse(near))).isTrue();
        assertThat(peers.allows(IpAddress.parse(onLink))).isFalse();
    }

    @Test
    void a_datagram_that_leaves_no_room_for_its_senders_name_is_dropped() {
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        ask(ANN, TurnCodec.CREATE_PERMISSION, peer(PEER));
        server.handle(new DatagramInput.Received<>(4, PEER, new byte[65_507]), bench);
        assertThat(bench.sent()).isEmpty();
        assertThat(server.counters()).containsEntry("turn.dropped.too-long", 1L);
    }

    @Test
    void datagrams_pass_only_between_a_client_and_those_whom_it_has_named() {
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        server.handle(new DatagramInput.Received<>(4, PEER, new byte[] {7}), bench);
        assertThat(bench.sent()).as("nobody has been named").isEmpty();
        assertThat(code(ask(ANN, TurnCodec.CREATE_PERMISSION, peer(PEER)))).isZero();
        server.handle(new DatagramInput.Received<>(4, PEER, new byte[] {7}), bench);
        StunMessage data = StunCodec.decode(bench.sent().getFirst().data());
        assertThat(data.xorAddress(StunAttribute.XOR_PEER_ADDRESS)).contains(PEER);
        assertThat(data.value(StunAttribute.DATA)).contains(Bytes.of((byte) 7));
        bench.nowNs += 301_000_000_000L;
        server.handle(new DatagramInput.Received<>(4, PEER, new byte[] {7}), bench);
        assertThat(bench.sent()).as("five minutes later").isEmpty();
        assertThat(server.counters()).containsEntry("turn.dropped.no-permission", 2L);
    }

    @Test
    void a_channel_belongs_to_one_peer_and_a_peer_to_one_channel() {
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        StunAttribute number = StunAttribute.port(StunAttribute.CHANNEL_NUMBER, 0x4001);
        assertThat(code(ask(ANN, TurnCodec.CHANNEL_BIND, number, peer(PEER)))).isZero();
        assertThat(code(ask(ANN, TurnCodec.CHANNEL_BIND, number, peer(PEER))))
                .as("again")
                .isZero();
        Endpoint other = new Endpoint(PEER.ip(), 5001);
        assertThat(code(ask(ANN, TurnCodec.CHANNEL_BIND, number, peer(other)))).isEqualTo(400);
        StunAttribute another = StunAttribute.port(StunAttribute.CHANNEL_NUMBER, 0x4002);
        assertThat(code(ask(ANN, TurnCodec.CHANNEL_BIND, another, peer(PEER)))).isEqualTo(400);
        StunAttribute none = StunAttribute.port(StunAttribute.CHANNEL_NUMBER, 0x8000);
        assertThat(code(ask(ANN, TurnCodec.CHANNEL_BIND, none, peer(other)))).isEqualTo(400);
        DatagramOutput.Send<Void> sent =
                give(ANN, TurnCodec.channelData(0x4001, new byte[] {1, 2, 3})).getFirst();
        assertThat(sent.to()).isEqualTo(PEER);
        assertThat(sent.data()).containsExactly(1, 2, 3);
        server.handle(new DatagramInput.Received<>(4, PEER, new byte[] {9}), bench);
        assertThat(bench.sent().getFirst().data()).isEqualTo(TurnCodec.channelData(0x4001, new byte[] {9}));
    }

    @ParameterizedTest
    @CsvSource({"0x4000", "0x4fff", "0x5000", "0x7ffe", "0x7fff"})
    void every_channel_number_of_rfc_5766_carries_data_in_both_directions(int channel) {
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        assertThat(code(bind(channel, PEER))).isZero();

        byte[] message = TurnCodec.channelData(channel, new byte[] {9});
        assertThat(give(ANN, message)).extracting(DatagramOutput.Send::to).containsExactly(PEER);
        server.handle(new DatagramInput.Received<>(RelaySockets.FIRST, PEER, new byte[] {9}), bench);
        assertThat(bench.sent().getFirst().data()).isEqualTo(message);
    }

    @ParameterizedTest
    @CsvSource({
        "0x3fff, 5001, Invalid Channel Number",
        "0x8000, 5001, Invalid Channel Number",
        "0x4001, 5001, Channel Bound to Another Peer",
        "0x4002, 5000, Peer Bound to Another Channel"
    })
    void a_rejected_channel_binding_names_the_mistake(int channel, int port, String reason) {
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        assertThat(code(bind(0x4001, PEER))).isZero();

        assertThat(bind(channel, new Endpoint(PEER.ip(), port)).failure())
                .contains(new StunMessage.Failure(400, reason));
    }

    private StunMessage bind(int channel, Endpoint to) {
        return ask(ANN, TurnCodec.CHANNEL_BIND, StunAttribute.port(StunAttribute.CHANNEL_NUMBER, channel), peer(to));
    }

    @Test
    void a_user_who_sends_too_much_loses_it_and_another_does_not() {
        Endpoint ben = Endpoint.parse("198.51.100.8:40000");
        for (Endpoint user : List.of(ANN, ben)) {
            ask(user, TurnCodec.ALLOCATE, UDP);
            StunAttribute number = StunAttribute.port(StunAttribute.CHANNEL_NUMBER, 0x4001);
            ask(user, TurnCodec.CHANNEL_BIND, number, peer(PEER));
        }
        int carried = 0;
        for (int i = 0; i < 100; i++) {
            carried += give(ANN, TurnCodec.channelData(0x4001, new byte[1000])).size();
        }
        assertThat(carried).as("64 KiB at once").isEqualTo(65);
        assertThat(give(ben, TurnCodec.channelData(0x4001, new byte[1000]))).hasSize(1);
    }

    @Test
    void no_private_network_is_reached_by_its_address_in_ipv6() {
        PeerAddressFilter peers = new PeerAddressFilter(IpAddress.parse("2001:db8::1"), List.of());
        assertThat(peers.allows(IpAddress.parse("64:ff9b::10.0.0.1"))).isFalse();
        assertThat(peers.allows(IpAddress.parse("2002:7f00:1::1"))).isFalse();
        assertThat(peers.allows(IpAddress.parse("2001:db8::2")))
                .as("a neighbour")
                .isFalse();
        assertThat(peers.allows(IpAddress.parse("2001:db8:0:1::2"))).isTrue();
    }

    @Test
    void a_second_family_is_answered_with_what_is_missing_or_refused() {
        StunAttribute six = StunAttribute.number(StunAttribute.ADDITIONAL_ADDRESS_FAMILY, 2 << 24);
        assertThat(code(ask(
                        ANN,
                        TurnCodec.ALLOCATE,
                        UDP,
                        StunAttribute.number(StunAttribute.ADDITIONAL_ADDRESS_FAMILY, 1 << 24))))
                .isEqualTo(400);
        assertThat(code(ask(
                        ANN,
                        TurnCodec.ALLOCATE,
                        UDP,
                        six,
                        StunAttribute.number(StunAttribute.REQUESTED_ADDRESS_FAMILY, 1 << 24))))
                .isEqualTo(400);
        assertThat(code(ask(
                        ANN, TurnCodec.ALLOCATE, UDP, six, new StunAttribute(StunAttribute.EVEN_PORT, Bytes.of((byte)
                                0x80)))))
                .isEqualTo(400);
        assertThat(ask(ANN, TurnCodec.ALLOCATE, UDP, six).value(StunAttribute.ADDRESS_ERROR_CODE))
                .contains(Bytes.fromHex("02000428"));
    }

    @Test
    void a_request_may_be_signed_with_sha_256() {
        StunMessage request = request(
                TurnCodec.ALLOCATE,
                UDP,
                StunAttribute.text(StunAttribute.USERNAME, "ann"),
                StunAttribute.text(StunAttribute.REALM, "starling"),
                StunAttribute.text(StunAttribute.NONCE, nonce(ANN)));
        byte[] answer = give(ANN, StunSeal.SHA256.sign(StunCodec.encode(request), KEY))
                .getFirst()
                .data();
        assertThat(StunCodec.decode(answer).type()).isEqualTo(StunMessage.Type.SUCCESS);
    }

    @Test
    void an_indication_that_is_not_understood_in_full_is_not_carried() {
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        ask(ANN, TurnCodec.CREATE_PERMISSION, peer(PEER));
        for (int more : List.of(StunAttribute.SOFTWARE, 0x7777)) {
            List<StunAttribute> all =
                    List.of(peer(PEER), StunAttribute.text(StunAttribute.DATA, "hi"), StunAttribute.text(more, "x"));
            byte[] send = StunCodec.encode(new StunMessage(
                    StunMessage.Type.INDICATION,
                    TurnCodec.SEND,
                    request(TurnCodec.SEND).transaction(),
                    all));
            assertThat(give(ANN, send)).hasSize(more == StunAttribute.SOFTWARE ? 1 : 0);
        }
    }

    @Test
    void an_address_whose_socket_fails_is_lent_no_longer() {
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        server.handle(new DatagramInput.SocketFailed<>(RelaySockets.FIRST, "gone"), bench);
        assertThat(code(ask(ANN, TurnCodec.CREATE_PERMISSION, peer(PEER)))).isEqualTo(437);
        assertThat(server.counters()).containsEntry("turn.allocations", 0L);
    }

    @Test
    void a_new_allow_list_revokes_and_refuses_the_clients_that_it_excludes() {
        ask(ANN, TurnCodec.ALLOCATE, UDP);
        server.configure(LIMITS, ServicePolicy.OPEN.allowed(AllowList.parse(List.of("203.0.113.0/24"))));
        assertThat(server.deadlineNs()).isZero();

        assertThat(code(ask(ANN, TurnCodec.ALLOCATE, UDP))).isEqualTo(403);
        assertThat(code(ask(PEER, TurnCodec.ALLOCATE, UDP))).isZero();
        assertThat(server.counters()).containsEntry("turn.allocations", 1L);
        assertThat(server.takeRefusals())
                .extracting(Refusal::reason)
                .containsExactly(Refusal.REVOKED, Refusal.NOT_ALLOWED);
    }

    @Test
    void a_limit_admits_exactly_that_many_allocations_and_can_be_raised() {
        server.configure(
                TurnLimits.DEFAULT
                        .allocations(1)
                        .allocationsPerUser(3)
                        .peers(2)
                        .bytesPerSecond(2000)
                        .requestsPerSecond(1000),
                ServicePolicy.OPEN);
        assertThat(code(ask(ANN, TurnCodec.ALLOCATE, UDP))).isZero();
        assertThat(code(ask(PEER, TurnCodec.ALLOCATE, UDP))).isEqualTo(508);
        assertThat(server.counters()).containsEntry("turn.refusals.full", 1L);

        server.configure(LIMITS, ServicePolicy.OPEN);
        assertThat(code(ask(PEER, TurnCodec.ALLOCATE, UDP))).isZero();
    }

    @Test
    void an_unknown_reservation_token_is_not_reported_as_the_limit_of_allocations() {
        StunAttribute token = new StunAttribute(StunAttribute.RESERVATION_TOKEN, Bytes.wrap(new byte[8]));

        assertThat(code(ask(ANN, TurnCodec.ALLOCATE, UDP, token))).isEqualTo(508);

        assertThat(server.takeRefusals()).extracting(Refusal::request).containsExactly("reservation");
    }

    @Test
    void a_reserved_socket_that_has_failed_is_not_reported_as_the_limit_of_allocations() {
        Bytes token = ask(ANN, TurnCodec.ALLOCATE, UDP, PAIR)
                .value(StunAttribute.RESERVATION_TOKEN)
                .orElseThrow();
        server.handle(new DatagramInput.SocketFailed<>(RelaySockets.FIRST + 1, "gone"), bench);

        StunMessage response =
                ask(office(1), TurnCodec.ALLOCATE, UDP, new StunAttribute(StunAttribute.RESERVATION_TOKEN, token));

        assertThat(code(response)).isEqualTo(508);
        assertThat(server.takeRefusals()).extracting(Refusal::request).containsExactly("socket");
    }

    private static Endpoint office(int client) {
        return new Endpoint(ANN.ip(), 1000 + client);
    }

    /** Limits the server to a number of allocations, and gives them to the clients, one each second. */
    private void fill(Endpoint... clients) {
        server.configure(
                TurnLimits.DEFAULT
                        .allocations(clients.length)
                        .peers(2)
                        .bytesPerSecond(2000)
                        .requestsPerSecond(1000),
                ServicePolicy.OPEN);
        for (Endpoint client : clients) {
            assertThat(code(ask(client, TurnCodec.ALLOCATE, UDP))).isZero();
            bench.nowNs += 1_000_000_000L;
        }
    }

    private boolean hasAllocation(Endpoint client) {
        return code(ask(client, TurnCodec.REFRESH)) == 0;
    }

    @Test
    void a_full_server_evicts_the_least_recently_used_allocation_of_the_address_that_holds_the_most() {
        Endpoint alone = Endpoint.parse("198.51.100.8:40000");
        fill(alone, office(0), office(1), office(2));
        ask(office(0), TurnCodec.CHANNEL_BIND, StunAttribute.port(StunAttribute.CHANNEL_NUMBER, 0x4001), peer(PEER));
        assertThat(give(office(0), TurnCodec.channelData(0x4001, new byte[1]))).hasSize(1);

        assertThat(code(ask(PEER, TurnCodec.ALLOCATE, UDP))).isZero();

        assertThat(List.of(alone, office(0), office(1), office(2)))
                .map(this::hasAllocation)
                .containsExactly(true, true, false, true);
        assertThat(server.counters()).containsEntry("turn.allocations", 4L);
        assertThat(server.takeRefusals())
                .containsExactly(
                        new Refusal("turn", "eviction", Refusal.FULL, Optional.of(ANN.ip()), Optional.empty()));
    }

    @Test
    void two_addresses_never_take_allocations_from_each_other_in_turn() {
        fill(office(0), office(1), office(2));
        assertThat(code(ask(PEER, TurnCodec.ALLOCATE, UDP))).isZero();

        assertThat(code(ask(new Endpoint(PEER.ip(), 5001), TurnCodec.ALLOCATE, UDP)))
                .isEqualTo(508);
        assertThat(code(ask(office(0), TurnCodec.ALLOCATE, UDP))).isEqualTo(508);
    }

    @Test
    void the_clients_of_one_ipv6_prefix_count_as_one_address() {
        fill(Endpoint.parse("[2001:db8::1]:1000"), Endpoint.parse("[2001:db8::2]:1000"));

        assertThat(code(ask(Endpoint.parse("[2001:db8::3]:1000"), TurnCodec.ALLOCATE, UDP)))
                .isEqualTo(508);
        assertThat(code(ask(Endpoint.parse("[2001:db8:0:1::1]:1000"), TurnCodec.ALLOCATE, UDP)))
                .isZero();
    }

    @Test
    void a_request_for_two_ports_evicts_nothing_if_only_one_is_due() {
        fill(office(0), office(1), office(2));

        assertThat(code(ask(PEER, TurnCodec.ALLOCATE, UDP, PAIR))).isEqualTo(508);
        assertThat(server.counters()).containsEntry("turn.allocations", 3L);
    }

    @Test
    void a_reserved_port_is_evicted_before_an_allocation() {
        fill(office(0), office(1), office(2), office(3));
        Bytes token = ask(PEER, TurnCodec.ALLOCATE, UDP, PAIR)
                .value(StunAttribute.RESERVATION_TOKEN)
                .orElseThrow();

        assertThat(code(ask(Endpoint.parse("198.51.100.8:40000"), TurnCodec.ALLOCATE, UDP)))
                .isZero();

        assertThat(List.of(office(2), office(3), PEER)).allMatch(this::hasAllocation);
        StunAttribute claim = new StunAttribute(StunAttribute.RESERVATION_TOKEN, token);
        assertThat(code(ask(new Endpoint(PEER.ip(), 5001), TurnCodec.ALLOCATE, UDP, claim)))
                .isEqualTo(508);
    }

    @Test
    void requests_whose_sockets_are_still_opening_count_for_their_address() {
        fill(office(0), office(1), office(2), office(3));
        Map<Endpoint, String> nonces = new LinkedHashMap<>();
        for (int port = 5000; port < 5004; port++) {
            Endpoint client = new Endpoint(PEER.ip(), port);
            nonces.put(client, nonce(client));
        }
        nonces.forEach((client, nonce) ->
                server.handle(new DatagramInput.Received<>(0, client, signed(nonce, TurnCodec.ALLOCATE, UDP)), bench));

        assertThat(bench.wanted()).hasSize(2);
        assertThat(server.counters()).containsEntry("turn.allocations", 2L);
    }

    @Test
    void all_users_share_the_total_rate() {
        server.configure(LIMITS, ServicePolicy.OPEN.totalBytesPerSecond(1000));
        List<Endpoint> clients = List.of(ANN, Endpoint.parse("198.51.100.8:40000"));
        for (Endpoint client : clients) {
            ask(client, TurnCodec.ALLOCATE, UDP);
            ask(
                    client,
                    TurnCodec.CHANNEL_BIND,
                    StunAttribute.number(StunAttribute.CHANNEL_NUMBER, 0x4000 << 16),
                    peer(PEER));
        }
        byte[] data = TurnCodec.channelData(0x4000, new byte[40_000]);
        assertThat(give(clients.getFirst(), data)).hasSize(1);
        assertThat(give(clients.getLast(), data)).isEmpty();
        assertThat(server.counters())
                .containsEntry("turn.dropped.total-rate", 1L)
                .containsEntry("turn.bytes-to-peers", 40_000L);
    }
}
