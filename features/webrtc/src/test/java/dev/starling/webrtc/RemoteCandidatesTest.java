package dev.starling.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.core.Subnet;
import dev.starling.internal.libp2p.discovery.wire.DnsEncoder;
import dev.starling.internal.libp2p.discovery.wire.DnsMessage;
import dev.starling.internal.libp2p.discovery.wire.DnsName;
import dev.starling.internal.libp2p.discovery.wire.DnsRecord;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.sdp.SessionDescription;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.LocalNetwork;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests in the simulator what the candidates of a remote peer can make a host send. */
final class RemoteCandidatesTest {
    private static final String NAME = "0b7a3a0c-1111-4222-8333-444455556666.local";
    private static final Endpoint GROUP = Endpoint.parse("224.0.0.251:5353");

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(Duration.ofMillis(10), Duration.ofMillis(10));

    /** Records what arrives, and answers multicast DNS queries with its records if it has any. */
    private static final class Bystander implements Machine<DatagramInput<Void>, DatagramOutput<Void>> {
        final List<byte[]> received = new ArrayList<>();
        final List<DnsRecord> records = new ArrayList<>();

        @Override
        public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Void>> env) {
            if (input instanceof DatagramInput.Received<Void> datagram && !isResponse(datagram.data())) {
                received.add(datagram.data());
                if (!records.isEmpty()) {
                    env.out(new DatagramOutput.Send<>(
                            datagram.socket(), GROUP, DnsEncoder.encode(DnsMessage.response(records, List.of()))));
                }
            }
        }

        private static boolean isResponse(byte[] message) {
            return message[2] < 0;
        }

        @Override
        public long deadlineNs() {
            return Env.NEVER;
        }
    }

    @AfterEach
    void closeWorld() {
        world.close();
    }

    private Peer peer() {
        return world.peer(options -> options.srp(false));
    }

    private static String withoutCandidates(String sdp) {
        return sdp.replaceAll("a=candidate:.*\r\n", "");
    }

    private static Endpoint hostCandidate(PeerConnection connection) {
        return ((Candidate) SessionDescription.parse(connection.localDescription())
                        .candidates()
                        .getFirst())
                .address();
    }

    private static Bystander responder(Peer on, IpAddress ip) {
        Bystander responder = new Bystander();
        responder.records.add(new DnsRecord.Address(DnsName.of(NAME), 120, true, ip));
        DatagramRun<Void> run = ProtocolHost.of(on)
                .datagrams()
                .open(new DatagramJob<Void, Void>("responder", responder, List.of(), 1500, none -> {}, bug -> {}));
        run.begin();
        run.onLoop(() -> run.join(0, new LocalNetwork("eth0", true, List.of(new Subnet(ip, 24))), GROUP));
        return responder;
    }

    @ParameterizedTest
    @CsvSource({"8, 1", "8, 32", "256, 1", "256, 32"})
    void a_host_that_an_offer_names_receives_at_most_three_times_the_bytes_of_that_offer(int ufragChars, int ports) {
        Bystander victim = new Bystander();
        SimNode<Void, Void> node = SimulatorAccess.simulator(world).add(victim, NatKind.OPEN, none -> {});
        StringBuilder offer = new StringBuilder(
                withoutCandidates(WebRtc.open(peer(), options -> {}).offer().localDescription())
                        .replaceFirst("ice-ufrag:.*", "ice-ufrag:" + "u".repeat(ufragChars)));
        for (int i = 0; i < ports; i++) {
            node.open(i, 5000 + i);
            offer.append("a=candidate:1 1 udp 1 %s %d typ host\n"
                    .formatted(node.local(i).ip(), 5000 + i));
        }
        PeerConnection answerer = WebRtc.open(peer(), options -> options.connectTimeout(Duration.ofMinutes(2)))
                .answer(offer.toString());

        assertThatThrownBy(answerer::awaitConnected).hasMessageContaining("no response from");
        assertThat(victim.received.stream().mapToInt(check -> check.length).sum())
                .isBetween(2 * offer.length(), 3 * offer.length());
    }

    @Test
    void all_connections_succeed_at_twenty_percent_loss_with_the_checks_that_one_candidate_pays_for() {
        WebRtc left = WebRtc.open(peer(), options -> {});
        WebRtc right = WebRtc.open(peer(), options -> {});
        world.loss(0.2);
        for (int i = 0; i < Tier.count(3, 200); i++) {
            try (PeerConnection offerer = left.offer();
                    PeerConnection answerer = right.answer(withoutCandidates(offerer.localDescription()))) {
                offerer.acceptAnswer(answerer.localDescription());
                offerer.open("a", ChannelOptions.RELIABLE).send("hello");
                DataChannel channel = answerer.accept(Duration.ofSeconds(60)).orElseThrow();
                assertThat(channel.receive().orElseThrow().text()).isEqualTo("hello");
            }
        }
    }

    @Test
    void a_local_name_as_the_only_candidate_connects_two_peers_in_a_private_network() {
        Peer browser = world.nextNat(NatKind.PRCR).peer(options -> options.srp(false));
        Peer neighbour = world.nextInSameLan(browser).peer(options -> options.srp(false));
        PeerConnection offerer = WebRtc.open(browser, options -> {}).offer();
        Endpoint hidden = hostCandidate(offerer);
        Bystander responder = responder(browser, hidden.ip());
        PeerConnection answerer = WebRtc.open(neighbour, options -> {})
                .answer(offerer.localDescription().replace(" " + hidden.ip() + " ", " " + NAME + " "));
        offerer.acceptAnswer(withoutCandidates(answerer.localDescription()));
        answerer.awaitConnected();

        assertThat(hidden.ip().isPrivate()).isTrue();
        assertThat(answerer.remoteAddress()).contains(hidden);
        assertThat(responder.received).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"false, 53", "true, 5000"})
    void a_local_name_cannot_select_a_privileged_port_or_this_machine(boolean ownAddress, int port) {
        Peer browser = world.nextNat(NatKind.PRCR).peer(options -> options.srp(false));
        Peer neighbour = world.nextInSameLan(browser).peer(options -> options.srp(false));
        PeerConnection offerer = WebRtc.open(browser, options -> {}).offer();
        PeerConnection answerer =
                WebRtc.open(neighbour, options -> {}).answer(withoutCandidates(offerer.localDescription()));
        responder(browser, hostCandidate(ownAddress ? answerer : offerer).ip());

        assertThat(answerer.addCandidate("candidate:1 1 udp 1 " + NAME + " " + port + " typ host"))
                .isTrue();
        assertThatThrownBy(answerer::awaitConnected)
                .hasMessageContainingAll(
                        "no usable candidate", "1 candidates were not checked because they name private");
    }

    @Test
    void the_diagnosis_names_each_reason_for_which_candidates_were_not_checked() {
        WebRtc rtc = WebRtc.open(peer(), options -> {});
        PeerConnection answerer = rtc.answer(withoutCandidates(rtc.offer().localDescription())
                + "a=candidate:1 1 tcp 1 11.0.0.1 9 typ host tcptype active\n"
                + "a=candidate:1 1 udp 1 printer.local 9100 typ host\n"
                + ("a=candidate:1 1 udp 1 " + NAME + " 5000 typ host\n").repeat(9));

        assertThatThrownBy(answerer::awaitConnected)
                .hasMessageContainingAll(
                        "1 candidates were not checked because they use TCP, which is not supported",
                        "1 candidates were not checked because they use a host name other than UUID.local",
                        "1 candidates were not checked because they exceed the limit of 8 .local names",
                        "8 candidates were not checked because their .local names were not found");
    }

    @Test
    void a_second_description_is_refused_as_an_ice_restart() {
        WebRtc rtc = WebRtc.open(peer(), options -> {});
        PeerConnection offerer = rtc.offer();
        String answer = rtc.answer(offerer.localDescription()).localDescription();
        offerer.acceptAnswer(answer);

        assertThatThrownBy(() -> offerer.acceptAnswer(answer.replace("ice-ufrag:", "ice-ufrag:new")))
                .hasMessageContaining("ICE restart and renegotiation are not supported");
    }
}
