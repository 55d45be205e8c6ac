package dev.starling.lab.simulations;

import dev.starling.core.Bytes;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.internal.programs.work.Answer;
import dev.starling.internal.programs.work.JobMachine;
import dev.starling.internal.programs.work.WorkCommand;
import dev.starling.internal.programs.work.WorkEvent;
import dev.starling.internal.programs.work.WorkMessage;
import dev.starling.internal.programs.work.WorkerMachine;
import dev.starling.internal.programs.work.Workers;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.programs.jobs.WorkRules;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Measures a volunteer computing job in which some workers lie. The sizes of work units and the speeds of workers vary
 * by up to a factor of three. All liars return the same wrong result for a unit, which is the worst case. The
 * submitter's own computer is one more worker. The outcome contains:
 *
 * <ul>
 *   <li>{@code wrong}, {@code missing}: the fractions of units that end with a wrong result and without a result;
 *   <li>{@code perLiar}, {@code perAnswer}: the wrong results per liar, and per result that a liar returned;
 *   <li>{@code computations}: the computations started per unit;
 *   <li>{@code time}: the duration relative to the ideal, in which each unit is computed once and no worker idles;
 *   <li>{@code caught}, {@code banished}: the numbers of liars and of honest workers that were excluded.
 * </ul>
 */
public final class VolunteersExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure result verification in a job with some cheating volunteers.",
            """
            Prints wrong (the fraction of units with a wrong result), missing, perLiar, perAnswer, computations (for each \
            unit), time (1 means no idle time and no repeated work), caught (liars) and banished (honest volunteers).
            """,
            List.of("--liars 0.2 --check boinc"),
            """
            banished = Honest volunteers excluded
            caught = Cheaters excluded
            computations = Computations per unit
            missing = Share of units without a result
            perAnswer = Share of the cheaters' results accepted though wrong
            perLiar = Wrong results accepted per cheater
            time = Duration relative to the ideal
            wrong = Share of wrong results
            """);

    private static final int UNITS_PER_WORKER = 50;
    private static final int SUBMITTER = 0;
    private static final int OWN = 1;
    private static final int FIRST = 2;
    private static final double SECOND_TICKS = 1e9 / Crowd.TICK_NS;
    private static final double HOUR_TICKS = 3600 * SECOND_TICKS;
    private static final double GOLDEN = (Math.sqrt(5) - 1) / 2;
    private static final Answer TRUTH = new Answer(Bytes.of((byte) 0), 1);
    private static final Answer LIE = new Answer(Bytes.of((byte) 1), 1);

    /** The strategy of the liars. */
    private enum Lies {
        /** They lie regardless of their reputation. */
        ANY_TIME,
        /** They lie only on units assigned while they are trusted and therefore rarely checked. */
        WHEN_TRUSTED,
        /** They lie only if another liar has the same unit. */
        TOGETHER
    }

    private enum Check {
        ONE,
        TWO,
        THREE,
        BOINC,
        TRUST
    }

    private final int workers = parameters.peers(200, 1, 10_000);
    private final Check check = parameters
            .choice("--check", Check.TRUST)
            .help("How a result is verified. one, two or three: that many volunteers must return it. boinc: two must,"
                    + " but volunteers with a good record are checked less often. trust: two must, or one with a good"
                    + " record, who is spot-checked, as in 'starling compute'.");
    private final double spotChecks = parameters
            .share("--spot-checks", WorkRules.DEFAULT.spotChecks())
            .only(Check.TRUST)
            .help("Fraction of a trusted volunteer's results that are checked.");
    private final int units = parameters
            .integer("--units", UNITS_PER_WORKER * workers)
            .defaultMeans(UNITS_PER_WORKER + " for each peer")
            .between(1, 1_000_000)
            .help("Number of inputs (work units) in the job.");
    private final double seconds =
            parameters.number("--seconds", 60).between(0.1, 86_400).help("Mean computing time per unit, in seconds.");
    private final double liars = parameters
            .share("--liars", 0)
            .below(1)
            .help("Fraction of the peers that cheat, all with the same wrong results.");
    private final Lies lies = parameters
            .choice("--lies", Lies.ANY_TIME)
            .help("When cheaters return wrong results: any-time, when-trusted (only after earning trust),"
                    + " or together (only if two cheaters were given the same input).");
    private final double lying = parameters
            .share("--lying", 1)
            .help("Probability that a cheater returns a wrong result when --lies permits one.");
    private final double churn = parameters
            .number("--churn", 0)
            .between(0, 10)
            .help("Fraction of the peers that silently leave and are replaced per hour.");

    public VolunteersExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    private WorkRules rules() {
        return switch (check) {
            case ONE -> plain(1, WorkRules.Unreplicated.NOBODY);
            case TWO -> plain(2, WorkRules.Unreplicated.NOBODY);
            case THREE -> plain(3, WorkRules.Unreplicated.NOBODY);
            case BOINC -> plain(2, WorkRules.Unreplicated.STREAK);
            case TRUST -> WorkRules.DEFAULT.spotChecks(spotChecks);
        };
    }

    /** Returns rules that accept the first {@code copies} matching results, regardless of reputation. */
    private static WorkRules plain(int copies, WorkRules.Unreplicated alone) {
        return WorkRules.DEFAULT
                .copies(copies)
                .unreplicated(alone)
                .spotChecks(0)
                .reopensUnits(false);
    }

    @Override
    public Outcome run(long seed) {
        return new Run(seed).outcome(seed);
    }

    /** An event scheduled for a tick. */
    private record Due(int tick, long order, int peer, int unit) {
        static final int LEAVES = -1;
    }

    private final class Run implements CrowdWatch<WorkMessage, WorkEvent>, Workers {
        private final SplittableRandom random;
        private final JobMachine job;
        private final Crowd<WorkMessage, WorkCommand, WorkEvent> crowd;
        private final PriorityQueue<Due> due =
                new PriorityQueue<>(Comparator.comparingInt(Due::tick).thenComparingLong(Due::order));
        private final int peers;
        private final double[] speeds;
        private final BitSet liar = new BitSet();
        private final double[] work = new double[units];
        private final BitSet wrong = new BitSet();
        /** The assignments that were made while the worker was trusted. */
        private final Set<Long> assignedWhileTrusted = new HashSet<>();

        private int next;
        private long order;
        private long begun;
        private int caught;
        private int banished;
        private int missing;
        private int finishedAt;
        private long byLiars;

        Run(long seed) {
            RunSeeds seeds = new RunSeeds(seed);
            random = seeds.roles();
            // Reserve peers for all replacements within four times the ideal duration.
            double hours = 4.0 * units * seconds / workers / 3600 + 1;
            peers = FIRST + workers + (int) Math.ceil(workers * churn * hours);
            double begins = random.nextDouble();
            speeds = new double[peers];
            for (int peer = OWN; peer < peers; peer++) {
                speeds[peer] = 0.5 + random.nextDouble();
                // A golden-ratio sequence gives every range of peers the same fraction of liars.
                liar.set(peer, peer >= FIRST && (peer * GOLDEN + begins) % 1 < liars);
            }
            for (int unit = 0; unit < units; unit++) {
                work[unit] = seconds * SECOND_TICKS * (0.5 + random.nextDouble());
            }
            job = new JobMachine(rules(), units, this);
            crowd = new Crowd<>(seeds, peers, new Links(0, 10, 100), this::machine, this);
        }

        private Machine<OverlayInput<WorkMessage, WorkCommand>, OverlayOutput<WorkMessage, WorkEvent>> machine(
                int peer) {
            return peer == SUBMITTER ? job : new WorkerMachine();
        }

        Outcome outcome(long seed) {
            double all = 0;
            for (int peer = OWN; peer < FIRST + workers; peer++) {
                all += speeds[peer];
            }
            double ideal = 0;
            for (double one : work) {
                ideal += one / all;
            }
            for (next = OWN; next < FIRST + workers; ) {
                addWorker();
            }
            int step = Math.max(1, (int) (seconds * SECOND_TICKS / 3));
            int last = (int) Math.min(Integer.MAX_VALUE - step, 10 * ideal + 10 * HOUR_TICKS);
            while (finishedAt == 0 && crowd.tick() < last) {
                // A step is shorter than any unit, so a unit that starts within it cannot end within it.
                int until = crowd.tick() + step;
                crowd.runTo(due.isEmpty() ? until : Math.min(until, due.peek().tick()));
                while (!due.isEmpty() && due.peek().tick() <= crowd.tick()) {
                    dispatch(due.poll());
                }
            }
            return new Outcome(seed)
                    .with("wrong", (double) wrong.cardinality() / units)
                    .with("missing", (double) (missing + job.left()) / units)
                    .with(
                            "perLiar",
                            (double) wrong.cardinality()
                                    / Math.max(1, liar.get(0, next).cardinality()))
                    .with("perAnswer", (double) wrong.cardinality() / Math.max(1, byLiars))
                    .with("computations", (double) begun / units)
                    .with("time", (finishedAt == 0 ? Double.NaN : finishedAt) / ideal)
                    .with("caught", caught)
                    .with("banished", banished);
        }

        private void addWorker() {
            int peer = next++;
            crowd.command(peer, new WorkCommand.Cores(1));
            crowd.feed(peer, new OverlayInput.LinkUp<>(SUBMITTER));
            if (churn > 0 && peer >= FIRST) {
                double stays = -Math.log(1 - random.nextDouble()) / churn * HOUR_TICKS;
                if (stays < Integer.MAX_VALUE / 2.0) {
                    due.add(new Due(crowd.tick() + (int) stays, order++, peer, Due.LEAVES));
                }
            }
        }

        private void dispatch(Due one) {
            if (one.unit() == Due.LEAVES) {
                crowd.kill(one.peer());
                if (next < peers) {
                    addWorker();
                }
            } else if (crowd.alive(one.peer())) {
                boolean byLiar = liar.get(one.peer());
                byLiars += byLiar ? 1 : 0;
                Answer answer = byLiar && lies(one.peer(), one.unit()) ? LIE : TRUTH;
                crowd.command(one.peer(), new WorkCommand.Computed(SUBMITTER, one.unit(), answer));
            }
        }

        private boolean lies(int peer, int unit) {
            boolean now = switch (lies) {
                case ANY_TIME -> true;
                case WHEN_TRUSTED -> assignedWhileTrusted.remove((long) peer * units + unit);
                case TOGETHER -> job.parts(unit).stream().anyMatch(other -> other != peer && liar.get(other));
            };
            return now && random.nextDouble() < lying;
        }

        @Override
        public boolean isOwn(int worker) {
            return worker == OWN;
        }

        @Override
        public long place(int worker) {
            return worker;
        }

        @Override
        public void sent(int from, int to, WorkMessage message) {
            if (lies == Lies.WHEN_TRUSTED && message instanceof WorkMessage.Lease lease && job.trusts(to)) {
                assignedWhileTrusted.add((long) to * units + lease.unit());
            }
        }

        @Override
        public void event(int peer, int tick, WorkEvent event) {
            switch (event) {
                case WorkEvent.Begin begin -> {
                    begun++;
                    int takes = (int) Math.ceil(work[begin.unit()] / speeds[peer]);
                    due.add(new Due(tick + takes, order++, peer, begin.unit()));
                }
                case WorkEvent.Settled settled ->
                    wrong.set(settled.unit(), !settled.answer().equals(TRUTH));
                case WorkEvent.Reopened reopened -> wrong.clear(reopened.unit());
                case WorkEvent.Caught one -> {
                    caught += liar.get(one.worker()) ? 1 : 0;
                    banished += liar.get(one.worker()) ? 0 : 1;
                }
                case WorkEvent.GivenUp unit -> missing++;
                case WorkEvent.Finished finished -> finishedAt = tick;
                case WorkEvent.Disputed disputed -> {}
                case WorkEvent.Stop stop -> {}
                case WorkEvent.Credited credited -> {}
            }
        }
    }
}
