package dev.starling.junit;

import dev.starling.sim.Rule;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Applies a schedule to the nodes of one run, and records which faults had an effect. */
final class ScheduleInjector {
    private final SimulatedWorld world;
    private final Map<String, Node> nodes;
    private final RunLog log;
    private final Set<String> reached = new TreeSet<>();
    private List<Fault> schedule = List.of();
    private Duration began = Duration.ZERO;
    private Duration end = Duration.ZERO;

    ScheduleInjector(SimulatedWorld world, Map<String, Node> nodes, RunLog log) {
        this.world = world;
        this.nodes = nodes;
        this.log = log;
    }

    /** Starts a schedule now. Every fault is over by the end of the period. */
    void start(List<Fault> faults, Duration period) {
        began = log.now();
        end = began.plus(period);
        for (Fault fault : faults) {
            if (!nodes.keySet().containsAll(fault.allNodes())
                    || fault.startMs() + fault.durationMs() > period.toMillis()) {
                throw new IllegalArgumentException(
                        "the fault " + fault + " does not fit this test, which has the nodes " + nodes.keySet()
                                + " and " + period.toMillis() + " ms of faults; correct the replay code");
            }
        }
        schedule = faults;
        for (Fault fault : faults) {
            if (fault.startMs() == 0) {
                // This fault precedes the programs that have not run yet.
                inject(fault);
            } else {
                world.at(began.plusMillis(fault.startMs()), () -> inject(fault));
            }
        }
    }

    List<Fault> schedule() {
        return schedule;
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

    private void inject(Fault fault) {
        if (fault.kind() != FaultKind.CRASH_DURING_WRITE) {
            record(fault);
        }
        fault.nodes().forEach(name -> inject(fault, node(name)));
    }

    private void inject(Fault fault, Node node) {
        SimulatedHost host = node.host();
        Duration duration = Duration.ofMillis(fault.durationMs());
        Duration amount = Duration.ofMillis(fault.amount());
        switch (fault.kind()) {
            case CRASH -> node.crash(duration);
            case CRASH_DURING_WRITE ->
                host.crashDuringWrite((int) fault.amount(), remaining(), () -> {
                    Duration downtime = Collections.min(List.of(duration, remaining()));
                    reached.add(fault.kind().code());
                    log.fault(
                            node + " loses power during a write, for " + Fault.seconds(downtime.toMillis()),
                            fault.nodes(),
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
        }
    }

    private void record(Fault fault) {
        log.fault(fault.describe(), fault.allNodes(), Duration.ofMillis(fault.durationMs()));
        if (!fault.kind().isCountedByHost()) {
            reached.add(fault.kind().code());
        }
    }

    private Duration remaining() {
        return end.minus(log.now());
    }

    private Node node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }
}
