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
 * Somebody who computes for others, several of them by turns: see the package. What it has computed it keeps until the submitter has it,
 * also when that one is away for a while.
 */
public final class WorkerMachine
        implements Machine<OverlayInput<WorkMessage, WorkCommand>, OverlayOutput<WorkMessage, WorkEvent>> {
    private static final long EVERY_NS = Duration.ofSeconds(20).toNanos();
    /** A submitter that has not come back by then has no use for answers any more. */
    private static final long KEPT_NS = Duration.ofDays(7).toNanos();
    /** Work for so long is fetched ahead, so that cores do not wait for the network. */
    private static final long AHEAD_NS = Duration.ofSeconds(2).toNanos();

    /** So much more than others one may have had before they get the core: another program has to be made ready first. */
    private static final long TURN_NS = Duration.ofMinutes(1).toNanos();

    private static final int AHEAD_MAX = 256;
    private static final int HELD_MAX = 4096;
    private static final int SUBMITTERS_MAX = 64;

    /** A unit that is held: it waits, runs, or has an answer. */
    private static final class Held {
        boolean running;

        @Nullable
        Answer answer;

        long sinceNs;
    }

    /** A submitter, and what we hold of it. */
    private static final class Employer {
        final int number;
        final Map<Integer, Held> units = new LinkedHashMap<>();
        boolean linked;
        long lostNs;
        /** What has run for it, to take turns. */
        long runNs;

        Employer(int number) {
            this.number = number;
        }
    }

    private final Map<Integer, Employer> employers = new TreeMap<>();
    /** Whose program has just run. */
    private @Nullable Employer last;

    private int cores;
    private int running;
    private long meanNs;
    private long nextNs = Env.NEVER;

    /** Without cores, until it is told how many. */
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
            // Its turn comes now, but not for as long as others have had theirs.
            employer.runNs = employers.values().stream()
                    .mapToLong(other -> other.runNs)
                    .min()
                    .orElse(0);
            employers.put(peer, employer);
        }
        employer.linked = true;
        // The other submitters still wait for their report.
        long dueNs = nextNs;
        report(employer, env);
        nextNs = Math.min(nextNs, dueNs);
    }

    /** What has not begun is given to others soon; what runs or is done is worth keeping. */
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
            // What a worker says.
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
                    // It was taken back a moment ago.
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

    /** Whoever has its input or its answer needs them no longer. */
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

    /** So many beside those that run: a power of two, as not every change is worth a message. */
    private int ahead() {
        return meanNs == 0 ? 1 : Integer.highestOneBit(Math.clamp(cores * AHEAD_NS / meanNs, 1, AHEAD_MAX));
    }

    /** Says what is held, and once more what is not known to have arrived. */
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

    /** Whoever had the least time gets the next core, but not for each unit another one. */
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
