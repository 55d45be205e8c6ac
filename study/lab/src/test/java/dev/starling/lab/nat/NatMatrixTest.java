package dev.starling.lab.nat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.lab.experiment.Steps;
import dev.starling.lab.nat.NatPairExperiment.Transport;
import dev.starling.sim.NatKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Everybody connects: through every NAT that lets TCP out, and directly unless one side has a port for each destination and the other
 * lets in only ports that it has sent to.
 */
class NatMatrixTest {
    private static final Duration ONE_WAY = Duration.ofMillis(25);

    @ParameterizedTest
    @EnumSource(NatKind.class)
    @Tag("slow")
    void streams_reach_everybody_and_directly_wherever_a_port_can_be_known(NatKind caller) {
        for (NatKind called : List.of(NatKind.OPEN, NatKind.PRC, NatKind.SYM, NatKind.FW, NatKind.BLOCKED)) {
            NatPairExperiment.Result outcome = NatPairExperiment.run(Transport.TCP, caller, called, ONE_WAY, 3);
            boolean unknowable =
                    (caller.isSymmetric() && isStrict(called)) || (called.isSymmetric() && isStrict(caller));
            assertThat(outcome.connected()).as("%s to %s", caller, called).isPresent();
            assertThat(outcome.direct().isPresent())
                    .as("%s to %s", caller, called)
                    .isEqualTo(!unknowable);
        }
    }

    @Test
    void the_tcp_matrix_does_not_count_a_hole_that_quic_has_punched() {
        NatPairExperiment.Result outcome = NatPairExperiment.run(Transport.TCP, NatKind.PRC, NatKind.SYM, ONE_WAY, 3);
        assertThat(outcome.way()).isEqualTo("relayed");
    }

    private static boolean isStrict(NatKind kind) {
        return kind != NatKind.OPEN && kind != NatKind.FULL && kind != NatKind.ARC;
    }

    @Test
    @Tag("large")
    void who_gets_out_to_the_webs_ports_alone_reaches_everybody_over_a_relay_there() {
        NatRouter hotel = NatRouter.parse("tcp443").orElseThrow();
        List<NatRouter> kinds = List.of(hotel, NatRouter.of(NatKind.OPEN), NatRouter.of(NatKind.BLOCKED));
        NatMatrix matrix = NatMatrix.run(Transport.QUIC, kinds, ONE_WAY, 1, 1, Steps.NONE);
        assertThat(matrix.connected()).isEqualTo(1);
        for (NatMatrix.Cell cell : matrix.cells()) {
            boolean relayed = cell.caller().equals(hotel) || cell.called().equals(hotel);
            assertThat(cell.direct())
                    .as("%s to %s", cell.caller(), cell.called())
                    .isEqualTo(relayed ? 0 : 1);
        }
    }

    @Test
    void the_kinds_are_those_of_the_kernels_lab() throws IOException {
        String kinds = NatRouter.ALL.stream().map(NatRouter::word).collect(Collectors.joining(" "));
        assertThat(Files.readAllLines(Path.of("../../evidence/system/nat/lab.sh")))
                .contains("LAB_KINDS='" + kinds + "'");
    }

    @Test
    @Tag("large")
    void packets_pass_a_hard_nat_whichever_side_asks() {
        NatMatrix matrix = NatMatrix.run(
                Transport.SRP,
                List.of(NatRouter.of(NatKind.PRC), NatRouter.of(NatKind.SYM)),
                ONE_WAY,
                1,
                12,
                Steps.NONE);
        assertThat(matrix.cell(NatRouter.of(NatKind.PRC), NatRouter.of(NatKind.SYM))
                        .direct())
                .isGreaterThan(0.9);
        assertThat(matrix.cell(NatRouter.of(NatKind.SYM), NatRouter.of(NatKind.PRC))
                        .direct())
                .isGreaterThan(0.9);
    }

    @Test
    @Tag("large")
    void tcp_and_quic_together_reach_nobody_less() {
        List<NatRouter> kinds =
                List.of(NatRouter.of(NatKind.PRCR), NatRouter.of(NatKind.PRC), NatRouter.of(NatKind.BLOCKED));
        NatMatrix matrix = NatMatrix.run(Transport.QUIC, kinds, ONE_WAY, 1, 1, Steps.NONE);
        assertThat(matrix.direct()).isEqualTo(1);
    }

    @Test
    void a_matrix_has_each_pair_both_ways_and_a_picture() {
        List<NatRouter> kinds = List.of(NatRouter.of(NatKind.PRC), NatRouter.of(NatKind.SYM));
        NatMatrix matrix = NatMatrix.run(Transport.SRP, kinds, ONE_WAY, 1, 2, Steps.NONE);
        assertThat(matrix.cells()).hasSize(4);
        assertThat(matrix.connected()).isEqualTo(1);
        assertThat(matrix.cell(NatRouter.of(NatKind.SYM), NatRouter.of(NatKind.SYM))
                        .way())
                .isEqualTo("relayed");
        assertThat(matrix.cell(NatRouter.of(NatKind.PRC), NatRouter.of(NatKind.PRC))
                        .direct())
                .isEqualTo(1);
        assertThat(NatHeatMap.svg(matrix)).startsWith("<svg").contains(">prc<", ">relay<");
    }
}
