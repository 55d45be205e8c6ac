package dev.starling.internal.libp2p.autonat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.core.Span;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Both sides of AutoNAT's streams, each over the other. */
final class DialTalksTest {
    private static final Multiaddr HOME = Multiaddr.parse("/ip4/198.51.100.7/tcp/4001");
    private static final Multiaddr ELSEWHERE = Multiaddr.parse("/ip4/203.0.113.9/tcp/80");
    private static final PeerId PEER = Identity.generate(new Random(1)).peerId();

    /** One end of a stream; what it says waits until the other end hears it. */
    private static final class End<R> implements Env<LayerOutput<R>> {
        final Machine<LayerInput, LayerOutput<R>> machine;
        final Deque<byte[]> said = new ArrayDeque<>();
        final List<R> ready = new ArrayList<>();
        final List<String> failures = new ArrayList<>();
        private final RandomGenerator random = new SplittableRandom(5);
        long saidBytes;

        End(Machine<LayerInput, LayerOutput<R>> machine) {
            this.machine = machine;
            machine.handle(new LayerInput.Begin(), this);
        }

        void talk(End<?> other) {
            while (!said.isEmpty() || !other.said.isEmpty()) {
                hears(other.said.poll());
                other.hears(said.poll());
            }
        }

        private void hears(byte[] data) {
            if (data != null) {
                machine.handle(new LayerInput.FromBelow(ByteBuffer.wrap(data)), this);
            }
        }

        long nowNs;

        @Override
        public void out(LayerOutput<R> output) {
            switch (output) {
                case LayerOutput.Down<R>(ByteBuffer data) -> {
                    byte[] copy = new byte[data.remaining()];
                    data.get(copy);
                    saidBytes += copy.length;
                    said.add(copy);
                }
                case LayerOutput.Ready<R>(R value) -> ready.add(value);
                case LayerOutput.Fail<R>(String code, String reason) -> failures.add(code);
                case LayerOutput.Up<R> up -> throw new AssertionError(up);
                case LayerOutput.End<R>() -> {}
            }
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Span span() {
            return Span.NONE;
        }
    }

    private static DialRequestServer.Decision opinion(Multiaddr address) {
        return address.equals(HOME)
                ? DialRequestServer.Decision.DIAL
                : address.equals(ELSEWHERE)
                        ? DialRequestServer.Decision.DIAL_FOR_DATA
                        : DialRequestServer.Decision.PASS;
    }

    @Test
    void a_server_takes_the_first_address_that_it_can_dial_and_only_that() {
        End<DialBackOrder> server = new End<>(new DialRequestServer(false, DialTalksTest::opinion));
        Multiaddr strange = Multiaddr.parse("/ip4/198.51.100.7/udp/4001/quic-v1");
        End<DialBackResult> client = new End<>(new DialRequestClient(List.of(strange, HOME, ELSEWHERE), -42));
        client.talk(server);
        assertThat(server.ready).containsExactly(new DialBackOrder(1, HOME, -42));
        assertThat(client.saidBytes).isLessThan(100);

        server.machine.handle(new LayerInput.FromAbove(server.ready.getFirst().response(true, true)), server);
        client.talk(server);
        assertThat(client.ready).containsExactly(new DialBackResult(DialBackResult.Outcome.REACHED, Optional.of(HOME)));
    }

    @Test
    void whoever_wants_another_place_dialed_sends_more_than_it_gets() {
        End<DialBackOrder> server = new End<>(new DialRequestServer(false, DialTalksTest::opinion));
        End<DialBackResult> client = new End<>(new DialRequestClient(List.of(ELSEWHERE), 7));
        client.talk(server);
        assertThat(server.ready).as("not at a moment that the asker can choose").isEmpty();
        server.nowNs = server.machine.deadlineNs();
        assertThat(server.nowNs).isBetween(0L, 3_000_000_000L);
        server.machine.handle(new LayerInput.Tick(), server);
        assertThat(server.ready).containsExactly(new DialBackOrder(0, ELSEWHERE, 7));
        assertThat(client.saidBytes).isBetween(30_000L, 102_000L);

        server.machine.handle(new LayerInput.FromAbove(server.ready.getFirst().response(false, false)), server);
        client.talk(server);
        assertThat(client.ready)
                .containsExactly(new DialBackResult(DialBackResult.Outcome.UNREACHABLE, Optional.of(ELSEWHERE)));
    }

    @Test
    void a_server_without_time_and_one_without_a_way_there_have_tried_nothing() {
        for (DialRequestServer none : List.of(
                new DialRequestServer(true, DialTalksTest::opinion),
                new DialRequestServer(false, address -> DialRequestServer.Decision.PASS))) {
            End<DialBackResult> client = new End<>(new DialRequestClient(List.of(HOME), 7));
            client.talk(new End<>(none));
            assertThat(client.ready)
                    .containsExactly(new DialBackResult(DialBackResult.Outcome.NOT_TRIED, Optional.empty()));
        }
    }

    @Test
    void the_nonce_comes_back_over_the_new_connection() {
        End<Long> server = new End<>(DialBackStream.server(Long.MIN_VALUE + 3));
        End<Long> client = new End<>(DialBackStream.client());
        client.talk(server);
        assertThat(client.ready).containsExactly(Long.MIN_VALUE + 3);
        assertThat(server.ready).containsExactly(Long.MIN_VALUE + 3);
    }

    @Test
    void the_first_version_asks_for_all_addresses_at_once() {
        End<List<Multiaddr>> server = new End<>(AutoNatV1Stream.server(PEER));
        End<DialBackResult> client = new End<>(AutoNatV1Stream.client(PEER, List.of(HOME, ELSEWHERE)));
        client.talk(server);
        assertThat(server.ready).containsExactly(List.of(HOME, ELSEWHERE));
        DialBackResult verdict = new DialBackResult(DialBackResult.Outcome.REACHED, Optional.of(HOME));
        server.machine.handle(new LayerInput.FromAbove(AutoNatV1Stream.response(verdict)), server);
        client.talk(server);
        assertThat(client.ready).containsExactly(verdict);
    }

    @Test
    void who_names_all_addresses_of_a_large_machine_is_heard_to_the_last() {
        ProtoWriter peer = new ProtoWriter().bytes(1, PEER.bytes());
        for (int i = 0; i < 40; i++) {
            peer.bytes(2, ELSEWHERE.bytes());
        }
        peer.bytes(2, HOME.bytes());
        Bytes question = new ProtoWriter()
                .varint(1, 0)
                .message(2, new ProtoWriter().message(1, peer))
                .toBytes();
        End<List<Multiaddr>> server = new End<>(AutoNatV1Stream.server(PEER));
        server.machine.handle(new LayerInput.FromBelow(LengthPrefixed.framed(question)), server);
        assertThat(server.ready.getFirst()).hasSize(41).endsWith(HOME);
    }

    @Test
    void nobody_has_somebody_else_dialed() {
        End<List<Multiaddr>> server = new End<>(
                AutoNatV1Stream.server(Identity.generate(new Random(2)).peerId()));
        new End<>(AutoNatV1Stream.client(PEER, List.of(HOME))).talk(server);
        assertThat(server.failures).containsExactly("autonat1-malformed");
    }

    @Test
    void success_at_another_address_and_an_unknown_status_prove_nothing() {
        End<DialBackResult> first = new End<>(AutoNatV1Stream.client(PEER, List.of(ELSEWHERE)));
        DialBackResult atHome = new DialBackResult(DialBackResult.Outcome.REACHED, Optional.of(HOME));
        first.machine.handle(new LayerInput.FromBelow(AutoNatV1Stream.response(atHome)), first);
        End<DialBackResult> second = new End<>(new DialRequestClient(List.of(HOME), 7));
        Bytes unknown = new DialMessage.Response(DialMessage.Response.OK, 0, 77).encoded();
        second.machine.handle(new LayerInput.FromBelow(LengthPrefixed.framed(unknown)), second);
        DialBackResult nothing = new DialBackResult(DialBackResult.Outcome.NOT_TRIED, Optional.empty());
        assertThat(first.ready).containsExactly(nothing);
        assertThat(second.ready).containsExactly(nothing);
    }

    @Test
    void nothing_is_paid_for_an_address_that_was_not_named() {
        End<DialBackResult> client = new End<>(new DialRequestClient(List.of(HOME), 7));
        client.machine.handle(
                new LayerInput.FromBelow(LengthPrefixed.framed(new DialMessage.DataRequest(1, 30_000).encoded())),
                client);
        assertThat(client.failures).containsExactly("autonat-unexpected");
        assertThat(client.saidBytes).isLessThan(100);
    }

    @Test
    void an_answer_of_the_first_version_is_no_question() {
        End<List<Multiaddr>> server = new End<>(
                AutoNatV1Stream.server(Identity.generate(new Random(1)).peerId()));
        server.machine.handle(
                new LayerInput.FromBelow(AutoNatV1Stream.response(
                        new DialBackResult(DialBackResult.Outcome.REACHED, Optional.of(HOME)))),
                server);
        assertThat(server.failures).containsExactly("autonat1-malformed");
    }
}
