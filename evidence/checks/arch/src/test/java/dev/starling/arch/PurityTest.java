package dev.starling.arch;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What machines do not touch, so that a seed replays them, and what only the real world does. */
@Tag("large")
final class PurityTest {
    static final Set<Layer> ALL_BUT_NET = EnumSet.complementOf(EnumSet.of(Layer.NET));
    /** A program reads and writes the files that its user names; the laboratory, the testbed, the inspector and the JUnit extension write reports. */
    static final Set<Layer> WITHOUT_FILES = EnumSet.complementOf(EnumSet.of(
            Layer.PLATFORM,
            Layer.NET,
            Layer.SPACES,
            Layer.NODE,
            Layer.LAB,
            Layer.TESTBED,
            Layer.INSPECTOR,
            Layer.JUNIT,
            Layer.COMMANDS));

    static Stream<Forbidden> forbiddenToMachines() {
        return Stream.of(Forbidden.CLOCK, Forbidden.OWN_RANDOMNESS, Forbidden.THREADS, Forbidden.IO, Forbidden.LOGGING);
    }

    @ParameterizedTest
    @MethodSource("forbiddenToMachines")
    void no_machine_touches_what_is_outside(Forbidden forbidden) {
        check(Layer.MACHINES, forbidden);
    }

    @Test
    void no_machine_takes_a_lock() {
        Rules.noSynchronizedMethods(Layer.MACHINES, House.ROOT).check(House.MAIN);
    }

    @Test
    void the_simulated_world_draws_only_from_its_seed() {
        Rules.avoid(EnumSet.of(Layer.SIM), Forbidden.UNSEEDED_RANDOMNESS, House.ROOT)
                .check(House.MAIN);
    }

    @Test
    void the_simulated_world_reads_no_clock() {
        Rules.avoid(EnumSet.of(Layer.SIM), Forbidden.CLOCK, House.ROOT).check(House.MAIN);
    }

    @Test
    void only_the_real_world_opens_sockets() {
        check(ALL_BUT_NET, Forbidden.SOCKETS);
    }

    @Test
    void only_the_real_world_starts_platform_threads() {
        check(ALL_BUT_NET, Forbidden.EXECUTORS);
    }

    @Test
    void only_the_real_world_and_programs_touch_files() {
        check(WITHOUT_FILES, Forbidden.FILES);
    }

    private static void check(Set<Layer> layers, Forbidden forbidden) {
        Rules.avoid(layers, forbidden, House.ROOT).check(House.MAIN.that(Exemption.none(forbidden, House.ROOT)));
    }

    @Test
    void no_exemption_outlives_its_need() {
        for (Exemption exemption : Exemption.ALL) {
            JavaClasses exempt = House.MAIN.that(describe("exempt", type -> exemption.covers(type, House.ROOT)));
            boolean needed = exempt.isEmpty()
                    || Rules.avoid(ALL_BUT_NET, exemption.forbidden(), House.ROOT)
                            .evaluate(exempt)
                            .hasViolation();
            assertThat(needed)
                    .as("%s still does what it is exempt from", exemption.name())
                    .isTrue();
        }
    }
}
