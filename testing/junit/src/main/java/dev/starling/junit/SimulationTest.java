package dev.starling.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a test method in the simulator for many seeds, each with its own random schedule of faults. The method takes a
 * {@link Simulation}. If a seed fails, the extension shrinks its schedule, writes a web page of the run, and reports the command that
 * replays it. It also repeats some seeds, and fails the test if the two runs differ.
 *
 * <p>Seeds run in parallel. Each run has a new instance of the test class, with its own {@code @BeforeEach} and {@code @AfterEach} calls,
 * which may also take the simulation. Other extensions can provide parameters, but do not inject that instance's fields.
 *
 * <p>These system properties or JUnit configuration parameters override the annotation. Each is also an environment variable, such as
 * {@code STARLING_FIRST_SEED} for {@code starling.first-seed}.
 *
 * <ul>
 *   <li>{@code starling.seeds} and {@code starling.seconds} limit the number of seeds and the real time of each test.
 *   <li>{@code starling.first-seed} is a number or {@code random}. The default is 1.
 *   <li>{@code starling.shard}, such as {@code 2/4}, selects this machine's share of the seeds.
 *   <li>{@code starling.threads} is the number of parallel runs. The default is the number of processors.
 *   <li>{@code starling.keep-going=true} continues after a failure, and reports each distinct one.
 *   <li>{@code starling.require-sometimes} and {@code starling.simulate-threads} override {@link #requireSometimes} and
 *       {@link #simulateThreads}.
 *   <li>{@code starling.faults}, such as {@code crash,stream-reset}, leaves out all other kinds of faults.
 *   <li>{@code starling.require-faults=false} lets a test pass although a kind in its {@link #faults} has had no effect in any run.
 *   <li>{@code starling.extra-seeds} is the number of further random seeds that may run while a required condition or fault is missing.
 *   <li>{@code starling.step-seeds} replaces {@code starling.seeds} for {@link #everyStep}, and {@code starling.step-runs} limits the runs
 *       of each such seed to a sample.
 *   <li>{@code starling.escapes} is {@code warn} or {@code fail}, for a run in which the Java agent has noticed a real timer,
 *       thread or file. The default is {@code fail}.
 *   <li>{@code starling.capture-logs=false} leaves the lines of loggers on the console, and out of the report and the page.
 *   <li>{@code starling.shrink-seconds} limits the real time for shrinking a schedule. The default is 60.
 *   <li>{@code starling.replay} runs one seed, optionally with a given schedule, and writes its page even if it passes.
 *   <li>{@code starling.reports} is the folder for the pages. The default is {@code starling} in the build folder.
 * </ul>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Test
@ExtendWith(SimulationExtension.class)
@SuppressWarnings("exports") // Only JUnit uses the extension class, by reflection.
public @interface SimulationTest {
    /** The number of seeds. The default of 0 means 100, or no limit if {@link #seconds} is set. */
    int seeds() default 0;

    /** The real time after which no further seed starts, or 0 for no limit. */
    int seconds() default 0;

    /** The kinds of faults from which each seed draws a random subset. The default is all kinds. */
    FaultKind[] faults() default {};

    /** The kinds of faults that are never injected. */
    FaultKind[] excludedFaults() default {};

    /**
     * Whether the JDK's threads, pools, locks, monitors and {@code java.io} are simulated too, and the search switches tasks to find
     * races. This needs the Java agent, without which the test fails. A test that sets this to false can run without the agent, which then
     * cannot notice a real thread, timer or file.
     */
    boolean simulateThreads() default true;

    /**
     * Whether each step fails once, instead of random faults. A seed first runs without faults, which lists the packets, dials, stream
     * openings, handler calls, messages, task turns and disk operations during {@link Simulation#runWithFaults}. It then runs again for
     * each step and each fault that the step can have: it is lost, fails, is {@linkplain Node#cancelWith cancelled} or is followed by a
     * crash. That takes hundreds of runs, so keep the scenario short. The default number of {@link #seeds} is then 1.
     */
    boolean everyStep() default false;

    /** The replay codes of earlier failures, which run before the seeds. A seed alone is refused, because its faults can change. */
    String[] regressions() default {};

    /**
     * Whether the test fails if no run has reached one of its {@linkplain Simulation#sometimes(String, boolean) conditions}, or has
     * executed one of the calls of {@code sometimes} in the test method.
     */
    boolean requireSometimes() default true;
}
