package dev.starling.junit;

import dev.starling.internal.host.faults.StreamFaults.Outcome;
import dev.starling.internal.junit.threads.ThreadScope;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.step.Step;
import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Applies a schedule to the nodes of one run, and records which faults had an effect. */
final class ScheduleInjector {
    private final SimulatedWorld world;
    private final Map<String, Node> nodes;
    private final RunLog log;
    private final Set<String> reached = new TreeSet<>();
    private final List<Fault> injected = new ArrayList<>();
    private final Map<Fault, String> places = new HashMap<>();
    private final Optional<ThreadScope> threads;
    private FaultSource source = new FixedSchedule(List.of());
    private Duration began = Duration.ZERO;
    private Duration end = Duration.ZERO;
    private boolean stopped;

    ScheduleInjector(SimulatedWorld world, Map<String, Node> nodes, RunLog log, Optional<ThreadScope> threads) {
        this.threads = threads;
        this.world = world;
        this.nodes = nodes;
        this.log = log;
    }

    /** Starts a schedule now. Every fault but a lasting one is over by the end of the period. */
    void start(FaultSource faults, Duration period) {
        for (Fault fault : faults.schedule()) {
            Trigger trigger = fault.trigger();
            if (!nodes.keySet().containsAll(fault.allNodes())
                    || (trigger != null && !nodes.containsKey(trigger.node()))
                    || (fault.isLasting() ? fault.startMs() : fault.endMs()) > period.toMillis()) {
                throw new IllegalArgumentException(
                        "the fault " + fault + " does not fit this test, which has the nodes " + nodes.keySet()
                                + " and " + period.toMillis() + " ms of faults; correct the replay code");
            }
            if (fault.kind() == FaultKind.TASK_SWITCH && threads.isEmpty()) {
                throw new IllegalArgumentException(
                        "the fault " + fault + " needs simulateThreads; set that in the test's annotation");
            }
        }
        began = log.now();
        end = began.plus(period);
        source = faults;
        // Scheduling these first gives them the same place among simultaneous events in the search and in its replay.
        for (long timeMs : source.timesMs().tailSet(1L)) {
            world.at(began.plusMillis(timeMs), () -> injectAll(source.atTime(timeMs), ""));
        }
        // These faults precede the programs that have not run yet.
        injectAll(source.atTime(0), "");
    }

    /** Starts no further fault at a step. */
    void stop() {
        stopped = true;
    }

    boolean isActive() {
        return !stopped && SimulatorAccess.simulator(world).nowNs() < end.toNanos();
    }

    long nowMs() {
        return (SimulatorAccess.simulator(world).nowNs() - began.toNanos()) / 1_000_000;
    }

    /** Starts the faults of a step, and returns their effect on the step itself. */
    Outcome step(Node node, Trigger step, String name) {
        List<Fault> due = source.atStep(node, step, name, nowMs());
        Outcome outcome = Outcome.PROCEED;
        for (Fault fault : due) {
            places.put(fault, name);
            if (fault.kind() == FaultKind.CRASH && step.step() == Step.DISK) {
                reached.add(FaultKind.CRASH_DURING_WRITE.code());
            } else if (fault.failsItsStep()) {
                outcome = fault.kind() == FaultKind.CONNECTION_RESET ? Outcome.FAIL_WITH_CONNECTION : Outcome.FAIL;
            }
        }
        // The log is compared between runs, and the name of a temporary file can differ.
        injectAll(due, step.step() == Step.DISK || step.step() == Step.READ ? "" : name);
        return outcome;
    }

    /** Returns the kinds of the faults that have begun. */
    Set<FaultKind> injectedKinds() {
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        injected.forEach(fault -> kinds.add(fault.kind()));
        return kinds;
    }

    void logged() {
        if (isActive() && SimHandler.isHandler()) {
            source.logged();
        }
    }

    List<Fault> schedule() {
        return source.schedule();
    }

    Map<Fault, String> places() {
        return Map.copyOf(places);
    }

    /** Returns the source location of the calling task, or empty if it cannot be switched out there. */
    Optional<String> switchLocation() {
        return threads.map(scope -> scope.switches().switchLocation());
    }

    Map<String, Boolean> combinations() {
        Map<String, Boolean> combinations = Combinations.of(injected, List.copyOf(nodes.values()));
        if (schedule().stream().anyMatch(fault -> fault.trigger() != null && !places.containsKey(fault))) {
            combinations.put(Combinations.MISSED_STEP, true);
        }
        return combinations;
    }

    Duration began() {
        return began;
    }

    /** Returns the codes of the kinds that had an effect, and of the effects of power cuts. */
    Set<String> reached() {
        Set<String> all = new TreeSet<>(reached);
        nodes.values().forEach(node -> all.addAll(node.host().counters().keySet()));
        return all;
    }

    private void injectAll(List<Fault> faults, String stepName) {
        if (faults.isEmpty()) {
            return;
        }
        List<Runnable> effects = new ArrayList<>();
        for (Fault fault : faults) {
            if (fault.kind() == FaultKind.TASK_SWITCH) {
                // Shrinking can move a switch to another place.
                Optional<String> place = switchLocation();
                if (place.isEmpty()) {
                    continue;
                }
                places.put(fault, place.get());
                record(fault, place.get());
            } else if (fault.kind() != FaultKind.CRASH_DURING_WRITE) {
                record(fault, stepName);
            }
            if (!fault.failsItsStep()) {
                fault.nodes().forEach(name -> effects.add(() -> inject(fault, node(name))));
            }
        }
        runAll(effects.iterator());
    }

    /** A fault that ends the calling task's process unwinds the task, and the remaining faults must still begin. */
    private static void runAll(Iterator<Runnable> effects) {
        try {
            while (effects.hasNext()) {
                effects.next().run();
            }
        } finally {
            if (effects.hasNext()) {
                runAll(effects);
            }
        }
    }

    private void inject(Fault fault, Node node) {
        SimulatedHost host = node.host();
        Duration duration = durationOf(fault);
        Duration amount = Duration.ofMillis(fault.amount());
        if (fault.isLasting()) {
            node.lose();
        }
        switch (fault.kind()) {
            case CRASH -> node.crash(duration);
            case CRASH_DURING_WRITE ->
                host.crashDuringWrite((int) fault.amount(), remaining(), () -> {
                    Duration downtime = durationOf(fault);
                    injected.add(
                            fault.withSides(List.of(node.name()), List.of()).withTimes(nowMs(), downtime.toMillis()));
                    reached.add(fault.kind().code());
                    log.fault(
                            node + " loses power during a write, for " + Fault.seconds(downtime.toMillis()),
                            List.of(node.name()),
                            downtime);
                    node.restartAfter(downtime);
                });
            case KILL -> node.kill(duration);
            case OUTAGE -> host.disconnect(duration);
            case PARTITION, ONE_WAY_PARTITION -> {
                for (String other : fault.others()) {
                    host.blockTo(node(other).host(), duration);
                    if (fault.kind() == FaultKind.PARTITION) {
                        node(other).host().blockTo(host, duration);
                    }
                }
            }
            case PACKET_LOSS ->
                host.impair(Rule.always(Rule.Verdict.DROP).forFraction(fault.amount() / 100.0), duration);
            case PACKET_DELAY ->
                host.impair(
                        packet -> new Rule.Verdict.Delay(
                                Duration.ofNanos(packet.faults().nextLong(amount.toNanos() + 1))),
                        duration);
            case CONNECTION_RESET -> host.resetConnections();
            case NAT_REBOOT -> host.rebootNat();
            case ADDRESS_CHANGE -> host.changePublicAddress();
            case SUSPENSION -> host.suspend(duration);
            case PAUSE -> host.pause(duration);
            case CLOCK_SKEW -> host.shiftClock(amount);
            case CLOCK_JUMP -> {
                host.shiftClock(amount);
                world.at(log.now().plus(duration), () -> host.shiftClock(amount.negated()));
            }
            case SLOW_DNS -> host.delayDns(amount, duration);
            case SILENT_DNS -> host.silenceDns(duration);
            case DISK_FULL -> host.fillDisk(duration);
            case DISK_ERROR -> host.failDisk(fault.amount() / 100.0, duration);
            case UNORDERED_DISK -> host.reorderDisk();
            case SLOW_TASKS -> host.delayTasks(amount, duration);
            case TASK_SWITCH -> threads.orElseThrow().switches().switchOut(duration);
            case CANCELLATION -> node.cancel(fault.amount());
            case DIAL_FAILURE, STREAM_RESET -> throw new IllegalStateException(fault + " has no step to fail");
        }
    }

    private void record(Fault fault, String stepName) {
        injected.add(fault.withTimes(nowMs(), fault.durationMs()));
        log.fault(fault.describe(stepName), fault.allNodes(), fault.isLasting() ? remaining() : durationOf(fault));
        if (!fault.kind().isCountedByHost() || fault.failsItsStep()) {
            reached.add(fault.kind().code());
        }
    }

    private Duration durationOf(Fault fault) {
        Duration planned = Duration.ofMillis(fault.durationMs());
        return fault.isLasting() ? planned : Collections.min(List.of(planned, remaining()));
    }

    private Duration remaining() {
        return end.minus(log.now());
    }

    private Node node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }
}
