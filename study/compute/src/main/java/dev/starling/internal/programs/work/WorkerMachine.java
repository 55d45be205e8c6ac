package dev.starling.internal.programs.work;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a worker, which computes for several submitters in turn. It retains each result until the
 * submitter acknowledges it, even if the submitter is temporarily disconnected. The package documentation describes the
 * protocol.
 */
public final class WorkerMachine
        implements Machine<OverlayInput<WorkMessage, WorkCommand>, OverlayOutput<WorkMessage, WorkEvent>> {
    private static final long HEARTBEAT_NS = Duration.ofSeconds(20).toNanos();
    /** The time for which results are retained for a disconnected submitter. */
    private static final long RETENTION_NS = Duration.ofDays(7).toNanos();
    /** The amount of work, in computing time, that is prefetched so that cores do not wait for the network. */
    private static final long PREFETCH_NS = Duration.ofSeconds(2).toNanos();

    /**
     * The lead in computing time that a submitter may gain before another gets the core. Switching is costly, because
     * another program must be prepared.
     */
    private static final long TURN_NS = Duration.ofMinutes(1).toNanos();

    private static final int PREFETCH_MAX = 256;
    private static final int HELD_MAX = 4096;
    private static final int SUBMITTERS_MAX = 64;

    /** A unit that is waiting, running or complete. */
    private static final class HeldUnit {
        boolean running;

        @Nullable
        Answer answer;

        long sinceNs;
    }

    /** A submitter and the units that this worker holds for it. */
    private static final class Submitter {
        final int number;
        final Map<Integer, HeldUnit> units = new LinkedHashMap<>();
        boolean linked;
        long lostNs;
        /** The computing time spent on this submitter, for fair scheduling. */
        long runNs;

        Submitter(int number) {
            this.number = number;
        }
    }

    private final Map<Integer, Submitter> submitters = new TreeMap<>();
    /** The submitter whose program ran last. */
    private @Nullable Submitter last;

    private int cores;
    private int running;
    private long meanNs;
    private long nextNs = Env.NEVER;

    /** Creates a worker that has no cores until it receives {@link WorkCommand.Cores}. */
    public WorkerMachine() {}

    @Override
    public long deadlineNs() {
        return nextNs;
    }

    @Override
    public void handle(
            OverlayInput<WorkMessage, WorkCommand> input, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (input) {
            case OverlayInput.LinkUp<WorkMessage, WorkCommand> in -> onLinkUp(in.peer(), env);
            case OverlayInput.LinkDown<WorkMessage, WorkCommand> in -> onLinkDown(in.peer(), env);
            case OverlayInput.Received<WorkMessage, WorkCommand> in -> {
                Submitter submitter = submitters.get(in.from());
                if (submitter != null) {
                    received(submitter, in.message(), env);
                }
            }
            case OverlayInput.Command<WorkMessage, WorkCommand> in -> command(in.command(), env);
            case OverlayInput.Tick<WorkMessage, WorkCommand> in -> {
                if (env.nowNs() >= nextNs) {
                    for (Submitter submitter : List.copyOf(submitters.values())) {
                        if (!submitter.linked && env.nowNs() - submitter.lostNs > RETENTION_NS) {
                            removeSubmitter(submitter, env);
                        }
                    }
                    submitters.values().forEach(submitter -> report(submitter, env));
                }
            }
        }
        startUnits(env);
        nextNs = submitters.isEmpty() ? Env.NEVER : Math.min(nextNs, env.nowNs() + HEARTBEAT_NS);
    }

    private void onLinkUp(int peer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        Submitter submitter = submitters.get(peer);
        if (submitter == null) {
            if (submitters.size() == SUBMITTERS_MAX) {
                return;
            }
            submitter = new Submitter(peer);
            // Start at the lowest computing time, so that the new submitter is served next but cannot catch up on the
            // past.
            submitter.runNs = submitters.values().stream()
                    .mapToLong(other -> other.runNs)
                    .min()
                    .orElse(0);
            submitters.put(peer, submitter);
        }
        submitter.linked = true;
        // The reports to the other submitters remain due at the scheduled time.
        long dueNs = nextNs;
        report(submitter, env);
        nextNs = Math.min(nextNs, dueNs);
    }

    /**
     * Handles the loss of a submitter's link. Units that have not started are dropped, because the submitter soon
     * reassigns them; running and completed units are retained.
     */
    private void onLinkDown(int peer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        Submitter submitter = submitters.get(peer);
        if (submitter != null && submitter.linked) {
            submitter.linked = false;
            submitter.lostNs = env.nowNs();
            List<Integer> waiting = new ArrayList<>();
            submitter.units.forEach((unit, held) -> {
                if (!held.running && held.answer == null) {
                    waiting.add(unit);
                }
            });
            waiting.forEach(unit -> dropUnit(submitter, unit, env));
            if (submitter.units.isEmpty()) {
                removeSubmitter(submitter, env);
            }
        }
    }

    private void received(
            Submitter submitter, WorkMessage message, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (message) {
            case WorkMessage.Lease m -> {
                if (submitter.units.containsKey(m.unit())) {
                    return;
                }
                if (cores == 0 || submitter.units.size() == HELD_MAX) {
                    send(submitter, new WorkMessage.Return(m.unit(), WorkMessage.Why.BUSY), env);
                    env.out(new OverlayOutput.Notify<>(new WorkEvent.Stop(submitter.number, m.unit())));
                } else {
                    submitter.units.put(m.unit(), new HeldUnit());
                }
            }
            case WorkMessage.Drop m -> dropUnit(submitter, m.unit(), env);
            case WorkMessage.Thanks m -> {
                HeldUnit held = submitter.units.get(m.unit());
                if (held != null && held.answer != null) {
                    submitter.units.remove(m.unit());
                    env.out(new OverlayOutput.Notify<>(new WorkEvent.Credited(submitter.number, m.unit(), m.credit())));
                }
            }
            // Only a worker sends these messages.
            case WorkMessage.Here m -> {}
            case WorkMessage.Result m -> {}
            case WorkMessage.Return m -> {}
        }
    }

    private void command(WorkCommand command, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (command) {
            case WorkCommand.Cores c -> {
                cores = Math.max(0, c.count());
                if (cores == 0) {
                    submitters.values().forEach(submitter -> returnUnits(submitter, env));
                }
                submitters.values().forEach(submitter -> report(submitter, env));
            }
            case WorkCommand.Computed c -> {
                Submitter submitter = submitters.get(c.submitter());
                HeldUnit held = submitter == null ? null : submitter.units.get(c.unit());
                if (submitter != null && held != null && held.running) {
                    long tookNs = stopped(submitter, held, env);
                    int prefetchBefore = prefetchCount();
                    meanNs = meanNs == 0 ? tookNs : (7 * meanNs + tookNs) / 8;
                    held.answer = c.answer();
                    send(submitter, new WorkMessage.Result(c.unit(), c.answer()), env);
                    if (prefetchBefore != prefetchCount()) {
                        submitters.values().forEach(other -> report(other, env));
                    }
                } else if (held == null) {
                    // The unit has just been revoked.
                    env.out(new OverlayOutput.Notify<>(new WorkEvent.Stop(c.submitter(), c.unit())));
                }
            }
            case WorkCommand.Failed c -> {
                Submitter submitter = submitters.get(c.submitter());
                HeldUnit held = submitter == null ? null : submitter.units.remove(c.unit());
                if (submitter != null && held != null) {
                    if (held.running) {
                        stopped(submitter, held, env);
                    }
                    send(submitter, new WorkMessage.Return(c.unit(), c.why()), env);
                }
            }
            case WorkCommand.Over c -> {
                Submitter submitter = submitters.get(c.submitter());
                if (submitter != null) {
                    removeSubmitter(submitter, env);
                }
            }
            case WorkCommand.Recall c -> {}
            case WorkCommand.Unsettled c -> {}
            case WorkCommand.Distrust c -> {}
        }
    }

    /** Drops a unit and notifies the application, which can release its input or result. */
    private void dropUnit(Submitter submitter, int unit, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        HeldUnit held = submitter.units.remove(unit);
        if (held != null) {
            if (held.running) {
                stopped(submitter, held, env);
            }
            env.out(new OverlayOutput.Notify<>(new WorkEvent.Stop(submitter.number, unit)));
        }
    }

    private void removeSubmitter(Submitter submitter, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        List.copyOf(submitter.units.keySet()).forEach(unit -> dropUnit(submitter, unit, env));
        submitters.remove(submitter.number);
        last = last == submitter ? null : last;
    }

    private long stopped(Submitter submitter, HeldUnit held, Env<?> env) {
        running--;
        held.running = false;
        last = submitter;
        submitter.runNs += env.nowNs() - held.sinceNs;
        return env.nowNs() - held.sinceNs;
    }

    private void returnUnits(Submitter submitter, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        for (Map.Entry<Integer, HeldUnit> next : List.copyOf(submitter.units.entrySet())) {
            if (next.getValue().answer == null) {
                dropUnit(submitter, next.getKey(), env);
                send(submitter, new WorkMessage.Return(next.getKey(), WorkMessage.Why.BUSY), env);
            }
        }
    }

    /**
     * Returns the number of units to prefetch. It is rounded down to a power of two, so that small changes cause no
     * messages.
     */
    private int prefetchCount() {
        return meanNs == 0 ? 1 : Integer.highestOneBit(Math.clamp(cores * PREFETCH_NS / meanNs, 1, PREFETCH_MAX));
    }

    /** Sends a heartbeat with the held units, and resends the unacknowledged results. */
    private void report(Submitter submitter, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        nextNs = env.nowNs() + HEARTBEAT_NS;
        if (!submitter.linked) {
            return;
        }
        List<Integer> held = new ArrayList<>();
        submitter.units.forEach((unit, one) -> {
            if (one.answer == null) {
                held.add(unit);
            } else {
                send(submitter, new WorkMessage.Result(unit, one.answer), env);
            }
        });
        send(submitter, new WorkMessage.Here(cores == 0 ? 0 : cores + prefetchCount(), held), env);
    }

    private static void send(
            Submitter submitter, WorkMessage message, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        if (submitter.linked) {
            env.out(new OverlayOutput.Send<>(submitter.number, message));
        }
    }

    /**
     * Starts units on the free cores. The submitter with the least computing time is served first, unless the last one
     * is still within its turn.
     */
    private void startUnits(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        while (running < cores) {
            Submitter least = null;
            for (Submitter submitter : submitters.values()) {
                if ((least == null || submitter.runNs < least.runNs) && nextWaitingUnit(submitter) != null) {
                    least = submitter;
                }
            }
            if (least != null && last != null && last.runNs - least.runNs < TURN_NS && nextWaitingUnit(last) != null) {
                least = last;
            }
            Map.Entry<Integer, HeldUnit> next = least == null ? null : nextWaitingUnit(least);
            if (least == null || next == null) {
                return;
            }
            next.getValue().running = true;
            next.getValue().sinceNs = env.nowNs();
            running++;
            env.out(new OverlayOutput.Notify<>(new WorkEvent.Begin(least.number, next.getKey())));
        }
    }

    private static Map.@Nullable Entry<Integer, HeldUnit> nextWaitingUnit(Submitter submitter) {
        for (Map.Entry<Integer, HeldUnit> entry : submitter.units.entrySet()) {
            if (!entry.getValue().running && entry.getValue().answer == null) {
                return entry;
            }
        }
        return null;
    }
}
