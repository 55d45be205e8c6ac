package dev.starling.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.TurnLimits;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.nat.turn.TurnServerMachine;
import dev.starling.internal.nat.turn.TurnUsers;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.Tier;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DataChannelsTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(Duration.ofMillis(10), Duration.ofMillis(10));
    private final String server = turnServer();
    private final List<Peer> peers = new ArrayList<>();
    private PeerConnection offerer;
    private PeerConnection answerer;

    private String turnServer() {
        TurnUsers users = new TurnUsers("test", Map.of("ann", "secret"), Optional.empty());
        SimNode<Void, Void> node = SimulatorAccess.simulator(world)
                .add(new TurnServerMachine(users, TurnLimits.DEFAULT, IpAddress.ANY), NatKind.OPEN, none -> {});
        node.open(0, 3478);
        return node.local(0).toString();
    }

    @AfterEach
    void closeWorld() {
        world.close();
    }

    private WebRtc behind(NatKind nat, Consumer<WebRtcOptions> options) {
        peers.add(world.nextNat(nat).peer(peer -> peer.srp(false)));
        return WebRtc.open(peers.getLast(), options);
    }

    private void negotiate(NatKind first, NatKind second, Consumer<WebRtcOptions> options) {
        offerer = behind(first, options).offer();
        answerer = behind(second, options).answer(offerer.localDescription());
        offerer.acceptAnswer(answerer.localDescription());
    }

    private void negotiate() {
        negotiate(NatKind.OPEN, NatKind.OPEN, options -> {});
    }

    private static void assertFails(PeerException.Code code, String reason, Runnable operation) {
        assertThatThrownBy(operation::run)
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @ParameterizedTest
    @CsvSource({"OPEN, PRC_SYM, false", "PRCR, PRCR, false", "FULL, SYM, false", "PRCR, SYM, true", "SYM, SYM, true"})
    void the_path_is_direct_where_the_nats_permit_it_and_through_turn_otherwise(
            NatKind first, NatKind second, boolean relayed) {
        negotiate(first, second, options -> options.turn(server, "ann", "secret"));
        offerer.open("chat", ChannelOptions.RELIABLE).send("hello");

        assertThat(answerer.accept(SOON).orElseThrow().receive(SOON))
                .contains(new ChannelMessage(Bytes.utf8("hello"), true));
        // The full tier outlasts the lifetime of a TURN allocation.
        world.run(Duration.ofSeconds(Tier.count(5, 720)));
        assertThat(List.of(offerer.isOpen(), answerer.isOpen())).containsOnly(true);
        assertThat(List.of(offerer.isRelayed(), answerer.isRelayed())).containsOnly(relayed);
    }

    @Test
    void trickled_candidates_from_a_stun_server_connect_two_nats() {
        offerer = behind(NatKind.PRCR, options -> options.stun(server)).offer();
        List<String> early = new ArrayList<>();
        String offer = offerer.localDescription(early::add);
        answerer = behind(NatKind.PRCR, options -> options.stun(server)).answer(offer);
        offerer.acceptAnswer(answerer.localDescription(offerer::addCandidate));
        world.run(Duration.ofMillis(100));
        early.forEach(answerer::addCandidate);
        offerer.awaitConnected();

        assertThat(offer).doesNotContain("srflx");
        assertThat(offerer.isRelayed()).isFalse();
    }

    @Test
    void relay_only_discloses_no_address_of_the_host() {
        negotiate(
                NatKind.OPEN,
                NatKind.OPEN,
                options -> options.turn(server, "ann", "secret").relayOnly(true));
        offerer.awaitConnected();

        assertThat(offerer.localDescription()).contains("typ relay").doesNotContain("typ host", "typ srflx");
        assertThat(offerer.isRelayed()).isTrue();
    }

    @Test
    void relay_only_with_a_rejected_turn_password_fails_before_the_offer_is_sent() {
        PeerConnection connection = behind(
                        NatKind.OPEN,
                        options ->
                                options.turn("turn:" + server, "ann", "wrong").relayOnly(true))
                .offer();

        assertThatThrownBy(connection::localDescription)
                .hasMessageStartingWith("relayOnly leaves no candidate, because the TURN server " + server + " failed");
    }

    @Test
    void channel_options_describe_their_guarantees() {
        assertThat(ChannelOptions.RELIABLE).hasToString("ordered, reliable");
        assertThat(ChannelOptions.UNRELIABLE).hasToString("unordered, at most 0 retransmissions");
        assertThat(ChannelOptions.RELIABLE.maxLifetime(Duration.ofMillis(50)))
                .hasToString("ordered, for at most 50 ms");
    }

    @Test
    void a_failure_to_connect_names_the_server_that_failed() {
        negotiate(NatKind.SYM, NatKind.SYM, options -> options.turn(server, "ann", "wrong"));

        assertFails(PeerException.Code.UNREACHABLE, "the TURN server " + server + " failed", offerer::awaitConnected);
    }

    @Test
    void a_sender_is_held_back_by_a_reader_and_nothing_is_lost() {
        negotiate();
        DataChannel sending = offerer.open("bulk", ChannelOptions.RELIABLE);
        int sent = 0;
        while (sending.offer(new byte[60_000], Duration.ofSeconds(5))) {
            assertThat(++sent).isLessThan(32);
        }
        sending.close();

        DataChannel receiving = answerer.accept(SOON).orElseThrow();
        int received = 0;
        while (receiving.receive(SOON).isPresent()) {
            received++;
        }
        assertThat(received).isEqualTo(sent).isGreaterThan(17);
        assertFails(PeerException.Code.CLOSED, "closed", () -> receiving.send("late"));
    }

    @Test
    void negotiated_channels_need_no_announcement_and_closing_delivers_what_is_queued() {
        negotiate();
        DataChannel sending = offerer.open("a", ChannelOptions.RELIABLE.negotiated(7));
        DataChannel receiving = answerer.open("b", ChannelOptions.RELIABLE.negotiated(7));
        offerer.awaitConnected();
        sending.send(new byte[100_000]);
        offerer.close();

        assertThat(receiving.receive(SOON).orElseThrow().data().length()).isEqualTo(100_000);
        assertThat(receiving.receive(SOON)).isEmpty();
        assertFails(PeerException.Code.CLOSED, "", () -> answerer.accept(SOON));
    }

    @Test
    void closing_before_the_connection_is_established_delivers_what_is_queued() {
        negotiate();
        offerer.open("a", ChannelOptions.RELIABLE).send("last words");
        offerer.close();

        assertThat(answerer.accept(SOON)
                        .orElseThrow()
                        .receive(SOON)
                        .orElseThrow()
                        .text())
                .isEqualTo("last words");
        assertThat(peers.getFirst().status().counters()).doesNotContainKey("host.webrtc-message-unsent");
    }

    @ParameterizedTest
    @CsvSource({"no answer, closed", "no path, close-timeout", "lost path, close-timeout"})
    void the_messages_that_closing_cannot_send_are_counted(String situation, String end) {
        if (situation.equals("no answer")) {
            offerer = behind(NatKind.OPEN, options -> {}).offer();
        } else {
            negotiate();
        }
        if (situation.equals("lost path")) {
            offerer.awaitConnected();
        }
        world.loss(1);
        DataChannel channel = offerer.open("a", ChannelOptions.RELIABLE);
        for (int i = 0; i < 3; i++) {
            channel.send(new byte[60_000]);
        }
        offerer.close();

        assertThat(peers.getFirst().status().counters())
                .containsEntry("host.webrtc-message-unsent", 3L)
                .containsEntry("host.webrtc-ended-" + end, 1L);
    }

    @Test
    void the_options_of_a_channel_reach_the_other_side_and_a_lost_connection_is_an_error() {
        negotiate();
        answerer.open("positions", ChannelOptions.UNRELIABLE.protocol("game"));
        DataChannel channel = offerer.accept(SOON).orElseThrow();
        ChannelOptions options = channel.options();
        assertThat(List.of(channel.label(), options.protocol(), options.ordered(), options.reliable()))
                .containsExactly("positions", "game", false, false);
        assertFails(PeerException.Code.TIMEOUT, "1000 ms", () -> channel.receive(Duration.ofSeconds(1)));
        assertFails(PeerException.Code.TOO_LARGE, "262144", () -> channel.send(new byte[262_145]));

        world.loss(1);
        assertFails(PeerException.Code.RESET, "has not responded for 30 s", channel::receive);
    }

    @Test
    void signalling_that_is_not_usable_is_refused_with_the_reason() {
        WebRtc rtc = behind(NatKind.OPEN, options -> {});
        offerer = rtc.offer();

        assertFails(PeerException.Code.PROTOCOL, "v=0", () -> rtc.answer("{}"));
        assertFails(
                PeerException.Code.PROTOCOL,
                "expected an answer",
                () -> offerer.acceptAnswer(offerer.localDescription()));
        assertFails(PeerException.Code.PROTOCOL, "candidate:FOUNDATION", () -> offerer.addCandidate("hello"));
        assertThat(offerer.addCandidate("candidate:1 1 udp 1 name.local 5000 typ host"))
                .isFalse();
        assertFails(PeerException.Code.UNREACHABLE, "remote description has not arrived", offerer::awaitConnected);
    }

    @Test
    void stun_and_turn_servers_may_have_host_names() {
        Endpoint at = Endpoint.parse(server);
        world.dns().address("ice.example", at.ip());
        negotiate(
                NatKind.SYM,
                NatKind.SYM,
                options -> options.stun("stun:ice.example:" + at.port())
                        .turn("ice.example:" + at.port(), "ann", "secret"));
        offerer.awaitConnected();

        assertThat(offerer.localDescription()).contains("typ srflx", "typ relay");
    }

    private DataChannel sendUnread(int messages) {
        negotiate();
        DataChannel bulk = offerer.open("bulk", ChannelOptions.RELIABLE);
        world.spawn("bulk sender", () -> {
            try (bulk) {
                for (int i = 0; i < messages; i++) {
                    bulk.send(new byte[60_000]);
                }
            } catch (PeerException closed) {
                // The receiver has evicted the channel.
            }
        });
        DataChannel unread = answerer.accept(SOON).orElseThrow();
        world.run(Duration.ofSeconds(5));
        return unread;
    }

    private void assertANewChannelWorks() {
        DataChannel sending = offerer.open("chat", ChannelOptions.RELIABLE);
        DataChannel receiving = answerer.accept(SOON).orElseThrow();
        for (int i = 0; i < 3; i++) {
            world.run(Duration.ofSeconds(2));
            sending.send(new byte[10_000]);
            assertThat(receiving.receive(Duration.ofSeconds(3))).isPresent();
        }
    }

    @Test
    void an_unread_channel_lets_the_others_pass_and_loses_nothing() {
        DataChannel unread = sendUnread(50);
        assertANewChannelWorks();

        for (int i = 0; i < 50; i++) {
            assertThat(unread.receive(SOON)).isPresent();
        }
        assertThat(unread.receive(SOON)).isEmpty();
        assertThat(answerersBudget().usedBytes()).isZero();
    }

    @Test
    void an_unread_channel_fails_at_the_memory_limit() {
        DataChannel unread = sendUnread(100);
        ByteBudget.Lease ballast = answerersBudget().lease();
        ballast.resize(answerersBudget().limitBytes() - 1_500_000);
        assertANewChannelWorks();

        assertFails(PeerException.Code.RESET, "memory limit", unread::receive);
        assertThat(peers.getLast().status().counters()).containsEntry("host.webrtc-channel-evicted", 1L);
        ballast.close();
    }

    @Test
    @StillUses(accounts = "webrtc.ChannelTable unaccepted", reason = "the idle channel is never accepted")
    void a_channel_that_is_read_slowly_does_not_fail_at_the_memory_limit() {
        DataChannel slow = sendUnread(60);
        DataChannel idle = answerer.open("control", ChannelOptions.RELIABLE);
        ByteBudget.Lease ballast = answerersBudget().lease();
        ballast.resize(answerersBudget().limitBytes() - 500_000);
        for (int i = 0; i < 60; i++) {
            assertThat(slow.receive(SOON)).isPresent();
            assertFails(PeerException.Code.TIMEOUT, "no message", () -> idle.receive(Duration.ofSeconds(2)));
        }
        ballast.close();
    }

    private ByteBudget answerersBudget() {
        return InternalHost.of(ProtocolHost.of(peers.getLast())).budgets().get(HeapBudgets.Use.BACKLOGS);
    }
}
