package dev.starling.work;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.OverlayInput;
import dev.starling.core.OverlayOutput;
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
    private static final long EVERY_NS = Duration.ofSeconds(20).toNanos();
    /** The time for which results are retained for a disconnected submitter. */
    private static final long KEPT_NS = Duration.ofDays(7).toNanos();
    /** The amount of work, in computing time, that is prefetched so that cores do not wait for the network. */
    private static final long AHEAD_NS = Duration.ofSeconds(2).toNanos();

    /**
     * The lead in computing time that a submitter may gain before another gets the core. Switching is costly, because
     * another program must be prepared.
     */
    private static final long TURN_NS = Duration.ofMinutes(1).toNanos();

    private static final int AHEAD_MAX = 256;
    private static final int HELD_MAX = 4096;
    private static final int SUBMITTERS_MAX = 64;

    /** A unit that is waiting, running or complete. */
    private static final class Held {
        boolean running;

        @Nullable
        Answer answer;

        long sinceNs;
    }

    /** A submitter and the units that this worker holds for it. */
    private static final class Employer {
        final int number;
        final Map<Integer, Held> units = new LinkedHashMap<>();
        boolean linked;
        long lostNs;
        /** The computing time spent on this submitter, for fair scheduling. */
        long runNs;

        Employer(int number) {
            this.number = number;
        }
    }

    private final Map<Integer, Employer> employers = new TreeMap<>();
    /** The submitter whose program ran last. */
    private @Nullable Employer last;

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
            case OverlayInput.LinkUp<WorkMessage, WorkCommand> in -> linked(in.peer(), env);
            case OverlayInput.LinkDown<WorkMessage, WorkCommand> in -> lost(in.peer(), env);
            case OverlayInput.Received<WorkMessage, WorkCommand> in -> {
                Employer employer = employers.get(in.from());
                if (employer != null) {
                    received(employer, in.message(), env);
                }
            }
            case OverlayInput.Command<WorkMessage, WorkCommand> in -> command(in.command(), env);
            case OverlayInput.Tick<WorkMessage, WorkCommand> in -> {
                if (env.nowNs() >= nextNs) {
                    for (Employer employer : List.copyOf(employers.values())) {
                        if (!employer.linked && env.nowNs() - employer.lostNs > KEPT_NS) {
                            leave(employer, env);
                        }
                    }
                    employers.values().forEach(employer -> report(employer, env));
                }
            }
        }
        begin(env);
        nextNs = employers.isEmpty() ? Env.NEVER : Math.min(nextNs, env.nowNs() + EVERY_NS);
    }

    private void linked(int peer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        Employer employer = employers.get(peer);
        if (employer == null) {
            if (employers.size() == SUBMITTERS_MAX) {
                return;
            }
            employer = new Employer(peer);
            // Start at the lowest computing time, so that the new submitter is served next but cannot catch up on the
            // past.
            employer.runNs = employers.values().stream()
                    .mapToLong(other -> other.runNs)
                    .min()
                    .orElse(0);
            employers.put(peer, employer);
        }
        employer.linked = true;
        // The reports to the other submitters remain due at the scheduled time.
        long dueNs = nextNs;
        report(employer, env);
        nextNs = Math.min(nextNs, dueNs);
    }

    /**
     * Handles the loss of a submitter's link. Units that have not started are dropped, because the submitter soon
     * reassigns them; running and completed units are retained.
     */
    private void lost(int peer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        Employer employer = employers.get(peer);
        if (employer != null && employer.linked) {
            employer.linked = false;
            employer.lostNs = env.nowNs();
            List<Integer> waiting = new ArrayList<>();
            employer.units.forEach((unit, held) -> {
                if (!held.running && held.answer == null) {
                    waiting.add(unit);
                }
            });
            waiting.forEach(unit -> forget(employer, unit, env));
            if (employer.units.isEmpty()) {
                leave(employer, env);
            }
        }
    }

    private void received(
            Employer employer, WorkMessage message, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        switch (message) {
            case WorkMessage.Lease m -> {
                if (employer.units.containsKey(m.unit())) {
                    return;
                }
                if (cores == 0 || employer.units.size() == HELD_MAX) {
                    send(employer, new WorkMessage.Return(m.unit(), WorkMessage.Why.BUSY), env);
                    env.out(new OverlayOutput.Notify<>(new WorkEvent.Stop(employer.number, m.unit())));
                } else {
                    employer.units.put(m.unit(), new Held());
                }
            }
            case WorkMessage.Drop m -> forget(employer, m.unit(), env);
            case WorkMessage.Thanks m -> {
                Held held = employer.units.get(m.unit());
                if (held != null && held.answer != null) {
                    employer.units.remove(m.unit());
                    env.out(new OverlayOutput.Notify<>(new WorkEvent.Credited(employer.number, m.unit(), m.credit())));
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
                    employers.values().forEach(employer -> giveBack(employer, env));
                }
                employers.values().forEach(employer -> report(employer, env));
            }
            case WorkCommand.Computed c -> {
                Employer employer = employers.get(c.submitter());
                Held held = employer == null ? null : employer.units.get(c.unit());
                if (employer != null && held != null && held.running) {
                    long tookNs = stopped(employer, held, env);
                    int ahead = ahead();
                    meanNs = meanNs == 0 ? tookNs : (7 * meanNs + tookNs) / 8;
                    held.answer = c.answer();
                    send(employer, new WorkMessage.Result(c.unit(), c.answer()), env);
                    if (ahead != ahead()) {
                        employers.values().forEach(other -> report(other, env));
                    }
                } else if (held == null) {
                    // The unit has just been revoked.
                    env.out(new OverlayOutput.Notify<>(new WorkEvent.Stop(c.submitter(), c.unit())));
                }
            }
            case WorkCommand.Failed c -> {
                Employer employer = employers.get(c.submitter());
                Held held = employer == null ? null : employer.units.remove(c.unit());
                if (employer != null && held != null) {
                    if (held.running) {
                        stopped(employer, held, env);
                    }
                    send(employer, new WorkMessage.Return(c.unit(), c.why()), env);
                }
            }
            case WorkCommand.Over c -> {
                Employer employer = employers.get(c.submitter());
                if (employer != null) {
                    leave(employer, env);
                }
            }
            case WorkCommand.Recall c -> {}
            case WorkCommand.Unsettled c -> {}
            case WorkCommand.Distrust c -> {}
        }
    }

    /** Drops a unit and notifies the application, which can release its input or result. */
    private void forget(Employer employer, int unit, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        Held held = employer.units.remove(unit);
        if (held != null) {
            if (held.running) {
                stopped(employer, held, env);
            }
            env.out(new OverlayOutput.Notify<>(new WorkEvent.Stop(employer.number, unit)));
        }
    }

    private void leave(Employer employer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        List.copyOf(employer.units.keySet()).forEach(unit -> forget(employer, unit, env));
        employers.remove(employer.number);
        last = last == employer ? null : last;
    }

    private long stopped(Employer employer, Held held, Env<?> env) {
        running--;
        held.running = false;
        last = employer;
        employer.runNs += env.nowNs() - held.sinceNs;
        return env.nowNs() - held.sinceNs;
    }

    private void giveBack(Employer employer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        for (Map.Entry<Integer, Held> next : List.copyOf(employer.units.entrySet())) {
            if (next.getValue().answer == null) {
                forget(employer, next.getKey(), env);
                send(employer, new WorkMessage.Return(next.getKey(), WorkMessage.Why.BUSY), env);
            }
        }
    }

    /**
     * Returns the number of units to prefetch. It is rounded down to a power of two, so that small changes cause no
     * messages.
     */
    private int ahead() {
        return meanNs == 0 ? 1 : Integer.highestOneBit(Math.clamp(cores * AHEAD_NS / meanNs, 1, AHEAD_MAX));
    }

    /** Sends a heartbeat with the held units, and resends the unacknowledged results. */
    private void report(Employer employer, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        nextNs = env.nowNs() + EVERY_NS;
        if (!employer.linked) {
            return;
        }
        List<Integer> held = new ArrayList<>();
        employer.units.forEach((unit, one) -> {
            if (one.answer == null) {
                held.add(unit);
            } else {
                send(employer, new WorkMessage.Result(unit, one.answer), env);
            }
        });
        send(employer, new WorkMessage.Here(cores == 0 ? 0 : cores + ahead(), held), env);
    }

    private static void send(
            Employer employer, WorkMessage message, Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        if (employer.linked) {
            env.out(new OverlayOutput.Send<>(employer.number, message));
        }
    }

    /**
     * Starts units on the free cores. The submitter with the least computing time is served first, unless the last one
     * is still within its turn.
     */
    private void begin(Env<? super OverlayOutput<WorkMessage, WorkEvent>> env) {
        while (running < cores) {
            Employer least = null;
            for (Employer employer : employers.values()) {
                if ((least == null || employer.runNs < least.runNs) && waiting(employer) != null) {
                    least = employer;
                }
            }
            if (least != null && last != null && last.runNs - least.runNs < TURN_NS && waiting(last) != null) {
                least = last;
            }
            Map.Entry<Integer, Held> next = least == null ? null : waiting(least);
            if (least == null || next == null) {
                return;
            }
            next.getValue().running = true;
            next.getValue().sinceNs = env.nowNs();
            running++;
            env.out(new OverlayOutput.Notify<>(new WorkEvent.Begin(least.number, next.getKey())));
        }
    }

    private static Map.@Nullable Entry<Integer, Held> waiting(Employer employer) {
        for (Map.Entry<Integer, Held> entry : employer.units.entrySet()) {
            if (!entry.getValue().running && entry.getValue().answer == null) {
                return entry;
            }
        }
        return null;
    }
}
