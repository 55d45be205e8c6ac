package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.EvaluationResult;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each rule fails on the class that breaks it, once for each of its methods, and leaves innocent classes alone. */
@Tag("large")
final class RulesBiteTest {
    private static final String ROOT = House.FIXTURE_ROOT;

    static Stream<Arguments> rulesAndWhoBreaksThem() {
        return Stream.of(
                arguments(Rules.directions(Layer.CORE, ROOT), "core.SeesPeer"),
                arguments(Rules.directions(Layer.CORE, ROOT), "core.SeesProtocol"),
                arguments(Rules.directions(Layer.PROTOCOLS, ROOT), "internal.srp.SeesPeer"),
                arguments(Rules.directions(Layer.PROTOCOLS, ROOT), "internal.srp.SeesNet"),
                arguments(Rules.directions(Layer.OVERLAYS, ROOT), "overlay.SeesSim"),
                arguments(Rules.directions(Layer.PEER, ROOT), "peer.SeesNet"),
                arguments(Rules.directions(Layer.NET, ROOT), "net.SeesSim"),
                arguments(Rules.directions(Layer.SIM, ROOT), "sim.SeesNet"),
                arguments(Rules.directions(Layer.TRACE, ROOT), "testbed.trace.SeesProtocol"),
                arguments(Rules.directions(Layer.PROGRAMS, ROOT), "overlay.live.SeesSim"),
                arguments(Rules.directions(Layer.LAB, ROOT), "lab.SeesNet"),
                arguments(Rules.directions(Layer.TESTBED, ROOT), "testbed.SeesApps"),
                arguments(Rules.directions(Layer.COMMANDS, ROOT), "cli.SeesOverlay"),
                arguments(Rules.libraries(Layer.CORE, ROOT), "core.UsesALibrary"),
                arguments(machines(Forbidden.CLOCK), "internal.srp.ReadsClock"),
                arguments(machines(Forbidden.OWN_RANDOMNESS), "internal.srp.MakesRandomNumbers"),
                arguments(machines(Forbidden.THREADS), "internal.srp.UsesThreads"),
                arguments(machines(Forbidden.IO), "internal.srp.DoesIo"),
                arguments(machines(Forbidden.LOGGING), "internal.srp.Logs"),
                arguments(Rules.noSynchronizedMethods(Layer.MACHINES, ROOT), "internal.srp.TakesLocks"),
                arguments(
                        Rules.avoid(EnumSet.of(Layer.SIM), Forbidden.UNSEEDED_RANDOMNESS, ROOT),
                        "sim.DrawsWithoutSeed"),
                arguments(Rules.avoid(EnumSet.of(Layer.SIM), Forbidden.CLOCK, ROOT), "sim.ReadsWallClock"),
                arguments(Rules.avoid(PurityTest.ALL_BUT_NET, Forbidden.SOCKETS, ROOT), "peer.OpensSockets"),
                arguments(Rules.avoid(PurityTest.ALL_BUT_NET, Forbidden.EXECUTORS, ROOT), "peer.StartsThreads"),
                arguments(Rules.avoid(PurityTest.WITHOUT_FILES, Forbidden.FILES, ROOT), "peer.TouchesFiles"));
    }

    private static ArchRule machines(Forbidden forbidden) {
        return Rules.avoid(Layer.MACHINES, forbidden, ROOT);
    }

    @ParameterizedTest
    @MethodSource("rulesAndWhoBreaksThem")
    void a_rule_fails_for_each_method_that_breaks_it(ArchRule rule, String breaker) {
        String report = report(rule);
        JavaClass type = House.FIXTURE.get(ROOT + "." + breaker);
        type.getMethods().stream()
                .filter(method -> !method.getName().startsWith("lambda$"))
                .forEach(method -> assertThat(report).contains("<" + type.getName() + "." + method.getName() + "("));
        assertThat(report)
                .doesNotContain("Innocent")
                .doesNotContain("DrawsFromSeed")
                .doesNotContain("Watchdog");
    }

    @Test
    void a_class_without_a_layer_is_found() {
        assertThat(report(Rules.everyClassHasALayer(ROOT)))
                .contains("attic.NoLayer")
                .doesNotContain("internal.srp.Thing");
    }

    @Test
    void a_second_class_of_a_program_that_sees_a_world_is_found() {
        assertThat(report(Rules.oneCommandClassSees(Layer.NET, ROOT))).contains("cli.SeesNet", "cli.SeesNetToo");
        assertThat(report(Rules.oneCommandClassSees(Layer.SIM, ROOT))).contains("cli.SeesSim", "cli.SeesSimToo");
    }

    @Test
    void a_circle_of_packages_is_found() {
        assertThat(report(Rules.noCycles(ROOT + ".circle", Set.of()))).contains("encoding.Circle", "identity.Circle");
    }

    @Test
    void the_machines_rules_hold_for_every_layer_of_machines() {
        assertThat(Layer.MACHINES).isEqualTo(Set.of(Layer.CORE, Layer.PROTOCOLS, Layer.OVERLAYS));
        assertThat(Layer.of("r.internal.torrent.swarm.PiecePicker", "r")).contains(Layer.PROTOCOLS);
        assertThat(Layer.of("r.internal.torrent.client.Client", "r")).contains(Layer.PEER);
    }

    private static String report(ArchRule rule) {
        EvaluationResult result = rule.evaluate(House.FIXTURE.that(Exemption.none(Forbidden.EXECUTORS, ROOT)));
        assertThat(result.hasViolation())
                .as("%s is broken by its fixture", rule)
                .isTrue();
        return result.getFailureReport().toString();
    }
}
