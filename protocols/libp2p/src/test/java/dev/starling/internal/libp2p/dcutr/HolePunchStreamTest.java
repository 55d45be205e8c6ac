package dev.starling.internal.libp2p.dcutr;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Span;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The three messages of DCUtR.md, on both sides of one stream. */
final class HolePunchStreamTest {
    private static final long MS = 1_000_000;
    private static final List<Multiaddr> OF_A = List.of(Multiaddr.parse("/ip4/198.51.100.1/tcp/4001"));
    private static final List<Multiaddr> OF_B = List.of(Multiaddr.parse("/ip4/203.0.113.2/tcp/4002"));

    private long nowNs;

    private final class Side implements Env<LayerOutput<HolePunchPlan>> {
        final HolePunchStream talk;
        final Deque<ByteBuffer> said = new ArrayDeque<>();
        final List<HolePunchPlan> plans = new ArrayList<>();
        final List<String> failures = new ArrayList<>();

        Side(HolePunchStream talk) {
            this.talk = talk;
            talk.handle(new LayerInput.Begin(), this);
        }

        void hears(ByteBuffer data) {
            talk.handle(new LayerInput.FromBelow(data), this);
        }

        @Override
        public void out(LayerOutput<HolePunchPlan> output) {
            switch (output) {
                case LayerOutput.Down<HolePunchPlan>(ByteBuffer data) -> said.add(data);
                case LayerOutput.Ready<HolePunchPlan>(HolePunchPlan plan) -> plans.add(plan);
                case LayerOutput.Fail<HolePunchPlan>(String code, String reason) -> failures.add(code);
                case LayerOutput.Up<HolePunchPlan> up -> throw new AssertionError(up);
                case LayerOutput.End<HolePunchPlan>() -> {}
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
            throw new UnsupportedOperationException();
        }

        @Override
        public Span span() {
            return Span.NONE;
        }
    }

    @Test
    void both_know_the_others_addresses_and_the_dialed_side_waits_half_a_round_trip() {
        Side b = new Side(HolePunchStream.initiator(OF_B));
        Side a = new Side(HolePunchStream.responder(OF_A));
        nowNs += 40 * MS;
        a.hears(b.said.remove());
        nowNs += 40 * MS;
        b.hears(a.said.remove());
        assertThat(b.plans).containsExactly(new HolePunchPlan(OF_A, 40 * MS));
        nowNs += 40 * MS;
        a.hears(b.said.remove());
        assertThat(a.plans).containsExactly(new HolePunchPlan(OF_B, 0));
    }

    @Test
    void messages_out_of_turn_end_it() {
        ByteBuffer sync = LengthPrefixed.framed(new HolePunchMessage(true, List.of()).encoded());
        ByteBuffer connect = LengthPrefixed.framed(new HolePunchMessage(false, OF_A).encoded());
        Side early = new Side(HolePunchStream.responder(OF_A));
        early.hears(sync.duplicate());
        assertThat(early.failures).containsExactly("punch-unexpected");
        Side starts = new Side(HolePunchStream.initiator(OF_B));
        starts.hears(sync.duplicate());
        assertThat(starts.failures).containsExactly("punch-unexpected");
        Side twice = new Side(HolePunchStream.responder(OF_A));
        twice.hears(connect.duplicate());
        twice.hears(connect.duplicate());
        assertThat(twice.failures).containsExactly("punch-unexpected");
    }

    @Test
    void the_numbers_are_those_of_the_specification() {
        assertThat(new HolePunchMessage(true, List.of()).encoded().hex()).isEqualTo("08ac02");
        assertThat(new HolePunchMessage(false, OF_A).encoded().hex())
                .isEqualTo("0864" + "1208" + "04c6336401" + "060fa1");
        assertThat(HolePunchMessage.of(Bytes.fromHex("08ac02")).sync()).isTrue();
    }
}
