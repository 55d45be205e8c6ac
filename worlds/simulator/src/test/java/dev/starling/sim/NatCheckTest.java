package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Kind;
import dev.starling.internal.nat.behavior.Lifetime;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatReport;
import dev.starling.internal.nat.stun.LifetimeMachine;
import dev.starling.internal.nat.stun.NatCheckMachine;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunServerMachine;
import dev.starling.internal.simulator.NatConfig;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The check names each kind of box, from inside and knowing nothing. */
class NatCheckTest {
    private static final Duration LONGEST = Duration.ofSeconds(6);

    private static final int RUNS = 100;

    private static Kind expected(NatKind kind) {
        return switch (kind) {
            case OPEN -> Kind.OPEN;
            case FULL -> Kind.FULL;
            case ARC -> Kind.ARC;
            // A double NAT behaves as the harder of its boxes.
            case PRC, PRC_PRC -> Kind.PRC;
            case PRCH -> Kind.PRCH;
            case PRCR -> Kind.PRCR;
            case CGNEIM -> Kind.CGNEIM;
            case SYM, PRC_SYM -> Kind.SYM;
            case SYMBLK -> Kind.SYMBLK;
            case SYMSEQ -> Kind.SYMSEQ;
            case ADM -> Kind.ADM;
            case FW -> Kind.FW6;
            case BLOCKED -> Kind.TCPONLY;
        };
    }

    private static Endpoint server(Simulator simulator, int addresses) {
        SimNode<Void, Void> node =
                simulator.add(new StunServerMachine(StunServerMachine.Config.DEFAULT), NatKind.OPEN, event -> {});
        node.open(0, 3478);
        node.open(1, 3479);
        if (addresses == 2) {
            IpAddress second = simulator.secondAddress(node);
            node.open(2, new Endpoint(second, 3478));
            node.open(3, new Endpoint(second, 3479));
        }
        return Objects.requireNonNull(node.local(0));
    }

    private static NatReport check(Simulator simulator, NatKind kind, List<Endpoint> reflectors) {
        List<NatReport> reports = new ArrayList<>();
        simulator
                .add(new NatCheckMachine(reflectors, List.of()), kind, reports::add)
                .open(0, 0);
        assertThat(simulator.runUntil(() -> !reports.isEmpty(), LONGEST)).isTrue();
        return reports.getFirst();
    }

    @ParameterizedTest
    @EnumSource
    void three_reflectors_with_two_addresses_tell_every_kind(NatKind kind) {
        Simulator simulator = new Simulator(7, LinkModel.DEFAULT.latency(new Latency.Fixed(Duration.ofMillis(25))));
        List<Endpoint> reflectors = List.of(server(simulator, 2), server(simulator, 2), server(simulator, 2));
        NatReport report = check(simulator, kind, reflectors);
        assertThat(report.kind()).as("%s", report).isEqualTo(expected(kind));
    }

    /** Says of everybody that he comes from another place. */
    private static final class Liar implements Machine<DatagramInput<Void>, DatagramOutput<Void>> {
        private final boolean alwaysTheSame;

        Liar(boolean alwaysTheSame) {
            this.alwaysTheSame = alwaysTheSame;
        }

        @Override
        public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Void>> env) {
            if (input instanceof DatagramInput.Received<Void>(int socket, Endpoint from, byte[] data)) {
                StunMessage request = StunCodec.decode(data);
                int port = alwaysTheSame ? 6666 : env.random().nextInt(1024, 65_536);
                Endpoint lie = new Endpoint(IpAddress.parse("203.0.113.66"), port);
                StunAttribute seen =
                        StunAttribute.xorAddress(StunAttribute.XOR_MAPPED_ADDRESS, lie, request.transaction());
                StunMessage answer = request.answer(StunMessage.Type.SUCCESS, List.of(seen));
                env.out(new DatagramOutput.Send<>(socket, from, StunCodec.encode(answer)));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "BLOCKED")
    void one_of_three_that_lies_or_is_dead_does_not_decide(NatKind kind) {
        for (int bad = 0; bad < 3; bad++) {
            Simulator simulator =
                    new Simulator(bad, LinkModel.DEFAULT.latency(new Latency.Fixed(Duration.ofMillis(25))));
            SimNode<Void, Void> liar = simulator.add(new Liar(bad == 1), NatKind.OPEN, event -> {});
            liar.open(0, 3478);
            Endpoint worst = Objects.requireNonNull(liar.local(0));
            if (bad == 2) {
                liar.kill();
            }
            NatReport report = check(simulator, kind, List.of(worst, server(simulator, 2), server(simulator, 2)));
            assertThat(report.kind()).as("%s", report).isEqualTo(expected(kind));
            assertThat(report.addresses()).doesNotContain(IpAddress.parse("203.0.113.66"));
            assertThat(report.answered()).isEqualTo(bad == 2 ? 2 : 3);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("large")
    void with_two_datagrams_of_a_hundred_lost_98_of_100_checks_are_right(NatKind kind) {
        int right = 0;
        for (int seed = 1; seed <= RUNS; seed++) {
            Simulator simulator = new Simulator(seed, LinkModel.DEFAULT.loss(0.02));
            NatReport report =
                    check(simulator, kind, List.of(server(simulator, 2), server(simulator, 2), server(simulator, 2)));
            right += report.kind() == expected(kind) ? 1 : 0;
        }
        assertThat(right).isGreaterThanOrEqualTo(RUNS * 98 / 100);
    }

    @ParameterizedTest
    @EnumSource
    void one_server_with_two_addresses_is_enough_where_it_is_honest(NatKind kind) {
        Simulator simulator = new Simulator(3, LinkModel.DEFAULT);
        NatReport report = check(simulator, kind, List.of(server(simulator, 2)));
        assertThat(report.kind()).as("%s", report).isEqualTo(expected(kind));
        assertThat(report.confidence())
                .isEqualTo(kind == NatKind.BLOCKED ? NatReport.Confidence.LOW : NatReport.Confidence.MEDIUM);
    }

    /** Seeds have one address: they see mappings, and that a stranger's port is let in or not, but not who else is. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FULL")
    void three_servers_with_one_address_each_tell_all_but_full_cones(NatKind kind) {
        Simulator simulator = new Simulator(3, LinkModel.DEFAULT);
        NatReport report =
                check(simulator, kind, List.of(server(simulator, 1), server(simulator, 1), server(simulator, 1)));
        assertThat(report.kind()).as("%s", report).isEqualTo(kind == NatKind.ADM ? Kind.SYM : expected(kind));
        assertThat(report.confidence()).isEqualTo(NatReport.Confidence.LOW);
    }

    @Test
    void a_report_says_what_was_seen() {
        Simulator simulator = new Simulator(7, LinkModel.DEFAULT);
        List<Endpoint> reflectors = List.of(server(simulator, 2), server(simulator, 2), server(simulator, 2));
        NatReport report = check(simulator, NatKind.SYMBLK, reflectors);
        assertThat(report.udp()).isTrue();
        assertThat(report.mapping()).contains(Mapping.ADDRESS_AND_PORT_DEPENDENT);
        assertThat(report.filtering()).contains(Filtering.ADDRESS_AND_PORT_DEPENDENT);
        assertThat(report.allocation()).contains(new Allocation.Block(20_480, 22_527));
        assertThat(report.hairpin()).contains(false);
        assertThat(report.addresses()).hasSize(1);
        assertThat(report.confidence()).isEqualTo(NatReport.Confidence.HIGH);
        assertThat(check(simulator, NatKind.SYMSEQ, reflectors).allocation()).contains(new Allocation.Sequential(1));
        NatReport blocked = check(simulator, NatKind.BLOCKED, reflectors);
        assertThat(blocked.udp()).isFalse();
        assertThat(blocked.asked()).isEqualTo(3);
    }

    private static Optional<Lifetime> lifetime(
            List<NatConfig> boxes, Machine<DatagramInput<Void>, DatagramOutput<Void>> server) {
        Simulator simulator = new Simulator(7, LinkModel.DEFAULT);
        SimNode<Void, Void> node = simulator.add(server, NatKind.OPEN, event -> {});
        node.open(0, 3478);
        List<Optional<Lifetime>> told = new ArrayList<>();
        simulator
                .add(new LifetimeMachine(List.of(Objects.requireNonNull(node.local(0)))), boxes, told::add)
                .open(0, 0);
        assertThat(simulator.runUntil(() -> !told.isEmpty(), LifetimeMachine.LONGEST.plusSeconds(10)))
                .isTrue();
        return told.getFirst();
    }

    @ParameterizedTest(name = "{0} s: alive after {1} s, gone after {2} s")
    @CsvSource({"5, 1, 10", "30, 28, 58", "60, 58, 118", "120, 118, 0"})
    void a_silent_mapping_is_reached_as_long_as_it_lives(int life, int alive, int gone) {
        NatConfig box = NatConfig.LINUX.timeouts(Duration.ofSeconds(5), Duration.ofSeconds(life), Duration.ZERO);
        assertThat(lifetime(List.of(box), new StunServerMachine(StunServerMachine.Config.DEFAULT)))
                .contains(new Lifetime(
                        Duration.ofSeconds(alive),
                        gone == 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(gone))));
    }

    @Test
    void a_server_that_sends_to_no_other_port_tells_no_lifetime() {
        assertThat(lifetime(List.of(NatConfig.LINUX), new Liar(true))).isEmpty();
        assertThat(lifetime(
                        List.of(NatConfig.LINUX.withoutUdp()), new StunServerMachine(StunServerMachine.Config.DEFAULT)))
                .isEmpty();
    }
}
