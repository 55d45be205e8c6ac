package dev.starling.junit;

import dev.starling.inspector.Inspector;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.opentest4j.TestAbortedException;

/** Runs a test once in a new world. It is thread-safe. */
final class Runner {
    /** The maximum delay between the event loops of a peer, in those seeds that have several. */
    private static final Duration LOOP_LAG = Duration.ofMillis(5);

    private final ThrowingConsumer<Simulation> test;
    private final Set<FaultKind> kinds;
    private final boolean simulateThreads;
    private volatile boolean cancelled;

    Runner(ThrowingConsumer<Simulation> test, Set<FaultKind> kinds) {
        this(test, kinds, /* simulateThreads= */ false);
    }

    Runner(ThrowingConsumer<Simulation> test, Set<FaultKind> kinds, boolean simulateThreads) {
        this.simulateThreads = simulateThreads;
        this.test = test;
        this.kinds = kinds;
    }

    /** Makes all present and future runs throw a {@link CancellationException}. */
    void cancel() {
        cancelled = true;
    }

    RunResult run(RunSpec spec) {
        return run(spec, Optional.empty(), Optional.empty());
    }

    /** Runs a seed without faults, and passes on its steps if it passes. */
    RunResult listSteps(long seed, Consumer<StepList> listener) {
        List<StepList> lists = new ArrayList<>();
        RunResult result = run(
                new RunSpec(seed, List.of()),
                Optional.empty(),
                Optional.empty(),
                simulation -> simulation.listSteps(lists::add));
        if (result.failure().isEmpty() && !result.skipped()) {
            lists.forEach(listener);
        }
        return result;
    }

    /** Runs a schedule of {@link StepList}, and fails it if the run never reaches the step of its last fault. */
    RunResult runToStep(RunSpec spec) {
        List<Simulation> runs = new ArrayList<>();
        RunResult result = run(spec, Optional.empty(), Optional.empty(), runs::add);
        Fault fault = result.faults().getLast();
        return result.failure().isPresent() || runs.getFirst().injectedFaults().contains(fault.kind())
                ? result
                : result.nondeterministic(
                        "The step of the fault " + fault + " occurred only in the run without faults.");
    }

    /** Runs the test twice, and fails it if the runs differ. */
    RunResult runTwice(RunSpec spec) {
        EventRecording firstEvents = new EventRecording();
        EventRecording secondEvents = new EventRecording();
        RunResult first = run(spec, Optional.of(firstEvents), Optional.empty());
        if (!first.failure().map(Failure::repeatable).orElse(true)) {
            return first;
        }
        RunResult second = run(spec, Optional.of(secondEvents), Optional.empty());
        RunResult worse = first.failure().isPresent() ? first : second;
        return firstEvents
                .firstDifference(secondEvents)
                .or(() -> first.signature().equals(second.signature())
                        ? Optional.empty()
                        : Optional.of("They had the same events, but different results."))
                .map(difference -> worse.nondeterministic("Two runs of this seed should be equal. " + difference))
                .orElse(first);
    }

    /** Runs the test with an inspector, which the callback gets at the end of the run. */
    RunResult inspect(RunSpec spec, BiConsumer<RunResult, Inspector> atEnd) {
        return run(spec, Optional.empty(), Optional.of(atEnd));
    }

    private RunResult run(
            RunSpec spec, Optional<EventRecording> events, Optional<BiConsumer<RunResult, Inspector>> atEnd) {
        return run(spec, events, atEnd, simulation -> {});
    }

    private RunResult run(
            RunSpec spec,
            Optional<EventRecording> events,
            Optional<BiConsumer<RunResult, Inspector>> atEnd,
            Consumer<Simulation> atStart) {
        SimulatedWorld world = SimulatedWorld.seeded(spec.seed()).fixedHandshakeKeys();
        if (SimulatorAccess.simulator(world).random("event loops", 0).nextBoolean()) {
            world.loopLag(LOOP_LAG);
        }
        events.ifPresent(SimulatorAccess.simulator(world).trace()::onEvent);
        Optional<Inspector> inspector = atEnd.map(callback -> Inspector.of(world));
        Simulation simulation =
                new Simulation(world, spec, kinds, new RunLog(world, inspector, events), simulateThreads);
        if (events.isEmpty() && !spec.trace().isEmpty()) {
            simulation.log.awaitTrace(spec.trace());
        }
        atStart.accept(simulation);
        RunResult result = execute(simulation);
        try {
            inspector.ifPresent(page -> atEnd.orElseThrow().accept(result, page));
        } finally {
            inspector.ifPresent(Inspector::close);
            close(simulation, result);
        }
        checkCancelled();
        List<String> foreign = world.foreignThreads();
        // A blocked task that finally wakes up looks like a foreign thread.
        return foreign.isEmpty() || !result.failure().map(Failure::repeatable).orElse(true)
                ? result
                : result.nondeterministic("These threads have used the simulation, which does not schedule them: "
                        + String.join(", ", foreign) + ".");
    }

    private RunResult execute(Simulation simulation) {
        Optional<Failure> failure = Optional.empty();
        boolean skipped = false;
        simulation.checks.start(SimulatorAccess.simulator(simulation.world()), this::checkCancelled);
        try {
            test.accept(simulation);
        } catch (TestAbortedException assumption) {
            skipped = true;
        } catch (Throwable thrown) {
            failure = Optional.of(Failure.of(thrown, simulation.now().toMillis()));
        }
        simulation.checks.stop();
        simulation.injector.stop();
        String nodes = simulation.nodes().stream()
                .map(node -> node
                        + (node.nat() == NatKind.OPEN
                                ? " (public)"
                                : " (NAT " + node.nat().name() + ")"))
                .collect(Collectors.joining(", "));
        ScheduleInjector injector = simulation.injector;
        return new RunResult(
                simulation.seed(),
                Objects.requireNonNullElse(simulation.spec.faults(), injector.schedule()),
                injector.began().toMillis(),
                nodes,
                new RunResult.Reached(
                        injector.reached(),
                        injector.combinations(),
                        simulation.checks.conditions(),
                        Set.copyOf(simulation.conditionSites)),
                failure.isEmpty() && simulation.log.sawAwaitedTrace()
                        ? simulation.spec.trace()
                        : simulation.log.trace(),
                simulation.log.lastLines(),
                skipped,
                failure.map(one -> one.withPlaces(injector.places())));
    }

    /** Crashes the nodes first, so that their programs do not see the world close. */
    private static void close(Simulation simulation, RunResult result) {
        simulation.log.scope.enter();
        try (SimulatedWorld world = simulation.world()) {
            SimulatorAccess.simulator(world).trace().onEvent((timeNs, description, hash) -> {});
            simulation.nodes().forEach(Node::stop);
        } catch (RuntimeException e) {
            // A failure may have left a peer in the middle of an event.
            result.failure()
                    .map(Failure::cause)
                    .orElseThrow(() ->
                            new IllegalStateException("the world of seed " + result.seed() + " could not be closed", e))
                    .addSuppressed(e);
        } finally {
            simulation.log.scope.leave();
        }
    }

    private void checkCancelled() {
        if (cancelled) {
            throw new CancellationException("the test was interrupted");
        }
    }
}
