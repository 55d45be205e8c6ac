package dev.starling.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Shrinks schedules against bugs that are plain conditions, without a simulation. */
class ShrinkerTest {
    private static final String NOISE = "outage:a@100+900,kill:b@2000+4000,pause:c@9000+500,nat-reboot:a@12000";

    /** @param bug returns the signature of a schedule's failure, or an empty string if it passes */
    private static RunResult run(RunSpec spec, Function<List<Fault>, String> bug) {
        List<Fault> faults = Objects.requireNonNull(spec.faults());
        Optional<Failure> failure = Optional.of(bug.apply(faults))
                .filter(signature -> !signature.isEmpty())
                .map(signature -> new Failure(signature, signature, null, 60_000, true));
        return new RunResult(
                spec.seed(),
                faults,
                0,
                "",
                new RunResult.Reached(Set.of(), Map.of(), Map.of(), Set.of()),
                "",
                List.of(),
                false,
                failure);
    }

    private static String shrink(String faults, Function<List<Fault>, String> bug) {
        Shrinker shrinker = new Shrinker(run(RunSpec.parse("1," + faults), bug), spec -> run(spec, bug), () -> false);
        return shrinker.shrink().spec().toString();
    }

    private static Function<List<Fault>, String> failsWith(Predicate<Fault> cause) {
        return faults -> faults.stream().anyMatch(cause) ? "bug" : "";
    }

    private static boolean has(List<Fault> faults, FaultKind kind) {
        return faults.stream().anyMatch(fault -> fault.kind() == kind);
    }

    @Test
    void two_faults_that_fail_only_together_both_remain() {
        assertThat(shrink(NOISE, all -> has(all, FaultKind.OUTAGE) && has(all, FaultKind.NAT_REBOOT) ? "bug" : ""))
                .isEqualTo("1,outage:a@100+100,nat-reboot:a@12000");
    }

    @Test
    void a_smaller_schedule_that_fails_in_another_place_is_not_adopted() {
        assertThat(shrink(NOISE, all -> has(all, FaultKind.NAT_REBOOT) ? "bug" : "another bug"))
                .isEqualTo("1,nat-reboot:a@12000");
    }

    @Test
    void a_partition_is_narrowed_to_the_nodes_and_the_time_that_matter() {
        assertThat(shrink(
                        "partition:a+b/c+d@0+32000",
                        failsWith(fault -> fault.allNodes().containsAll(List.of("b", "c"))
                                && fault.startMs() + fault.durationMs() > 31_000
                                && fault.durationMs() >= 4_000)))
                .isEqualTo("1,partition:b/c@28000+4000");
    }

    @Test
    void a_fault_loses_the_victims_and_the_step_that_do_not_matter() {
        assertThat(shrink(
                        "kill:a+b+c@500+100:a:disk:2",
                        failsWith(fault -> fault.nodes().contains("b"))))
                .isEqualTo("1,kill:b@500+100");
    }

    @Test
    void a_fault_after_the_failure_is_dropped_even_without_time() {
        RunResult failed = run(RunSpec.parse("1,kill:a@60000+1,kill:b@60001+1"), faults -> "bug");
        assertThat(new Shrinker(failed, spec -> failed, () -> true).shrink().spec())
                .hasToString("1,kill:a@60000+1");
    }

    @Test
    void an_amount_is_reduced_to_less_than_twice_the_least_that_fails() {
        assertThat(shrink("clock-jump:a@0+100=-86400000", failsWith(fault -> fault.amount() <= -60_000)))
                .isEqualTo("1,clock-jump:a@0+100=-84000");
        assertThat(shrink("packet-loss:a@0+100=48", failsWith(fault -> fault.amount() >= 10)))
                .isEqualTo("1,packet-loss:a@0+100=12");
    }

    @Test
    void a_shrinker_without_time_returns_the_original_schedule_and_says_so() {
        RunResult failed = run(RunSpec.parse("1," + NOISE), faults -> "bug");
        Shrinker shrinker = new Shrinker(failed, spec -> run(spec, faults -> "bug"), () -> true);
        assertThat(shrinker.shrink()).isEqualTo(failed);
        assertThat(shrinker.isComplete()).isFalse();
    }

    @Test
    void an_application_s_exception_is_shrunk_even_if_it_reads_like_the_watchdog_s() {
        assertThat(Failure.of(new IllegalStateException("a lock blocked the simulation for 5 s"), 0)
                        .repeatable())
                .isTrue();
    }

    @Test
    void a_replay_code_with_an_impossible_amount_is_rejected_instead_of_failing_the_run() {
        assertThatThrownBy(() -> RunSpec.parse("1,packet-loss:a@0+100=500")).hasMessageContaining("at most 100");
        assertThatThrownBy(() -> RunSpec.parse("1,packet-delay:a@0+100=-5")).hasMessageContaining("0 or more");
    }
}
