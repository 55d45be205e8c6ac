package dev.starling.lab.experiment;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A run scheduler that distributes experiment runs over local threads and the remote workers added with {@link #hire}.
 * All workers take runs from one queue, so faster ones do more. The outcomes do not depend on the workers or on their
 * failures: a run is a function of its seed, unfinished runs are reassigned, and outcomes are delivered in the order of
 * submission.
 */
public final class Crew implements AutoCloseable {
    /** A remote worker, which executes runs sequentially. */
    public interface Hand {
        /**
         * Executes one run.
         *
         * @throws Left if the worker is lost; the run is reassigned
         * @throws Refused if the whole job must be aborted
         */
        Outcome run(Sweep sweep, long seed) throws Left;

        /**
         * Returns the preferred size of the next batch, at least 1. Larger batches help when a request is expensive
         * compared with a run.
         */
        default int appetite(Sweep sweep) {
            return 1;
        }

        /** Executes several runs like {@link #run}, and returns the outcomes in the order of the seeds. */
        default List<Outcome> runAll(Sweep sweep, long[] seeds) throws Left {
            List<Outcome> outcomes = new ArrayList<>();
            for (long seed : seeds) {
                outcomes.add(run(sweep, seed));
            }
            return outcomes;
        }
    }

    /** Signals that a worker is lost and executes no more runs. */
    public static final class Left extends Exception {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param why a human-readable reason
         */
        public Left(String why) {
            super(why);
        }
    }

    /** Signals that the job cannot continue, for a reason that the user can fix. */
    public static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param why a human-readable reason, including what to do
         */
        public Refused(String why) {
            super(why);
        }
    }

    /** One run, either queued or assigned to a worker. */
    private record Run(Batch batch, int index) {}

    /** A worker receives at most one in this many of the queued runs at once. */
    private static final int SHARE_OF_WAITING = 8;

    /** The runs that have not been started. */
    private final Deque<Run> waiting = new ArrayDeque<>();
    /** The runs assigned to remote workers, oldest first. */
    private final List<Run> assigned = new ArrayList<>();

    private boolean closed;

    /**
     * Starts the local worker threads.
     *
     * @param threads the number of concurrent runs in this process, at least 1
     */
    public Crew(int threads) {
        for (int i = 0; i < threads; i++) {
            Thread.ofVirtual().name("run-" + i).start(this::work);
        }
    }

    /** Submits all runs of a sweep. They start after the runs submitted earlier have started. */
    public Batch ask(Sweep sweep) {
        return ask(sweep, sweep.seeds());
    }

    /** Submits the runs for some of a sweep's seeds. */
    public synchronized Batch ask(Sweep sweep, long... seeds) {
        Batch batch = new Batch(sweep, seeds.clone());
        for (int i = 0; i < seeds.length; i++) {
            waiting.add(new Run(batch, i));
        }
        notifyAll();
        return batch;
    }

    /**
     * Adds a remote worker, which is used until it is lost or the scheduler is closed.
     *
     * @param left receives the reason if the worker is lost before the scheduler is closed
     */
    public void hire(String name, Hand hand, Consumer<String> left) {
        // Runs occupy the carrier threads until they end, so a virtual thread that waits for a response would wake too
        // late.
        Thread.ofPlatform().daemon().name(name).start(() -> {
            try {
                work(hand);
            } catch (Left e) {
                if (!isClosed()) {
                    left.accept(String.valueOf(e.getMessage()));
                }
            }
        });
    }

    private void work() {
        for (Run run = take(true); run != null; run = take(true)) {
            Batch batch = run.batch;
            try {
                batch.done(run.index, batch.sweep.experiment().run(batch.seeds[run.index]));
            } catch (RuntimeException | Error e) {
                batch.fail(e);
            }
        }
    }

    private void work(Hand hand) throws Left {
        for (Run run = take(false); run != null; run = take(false)) {
            Batch batch = run.batch;
            List<Run> runs = assignMore(run, hand.appetite(batch.sweep));
            try {
                long[] seeds =
                        runs.stream().mapToLong(one -> batch.seeds[one.index]).toArray();
                List<Outcome> outcomes = hand.runAll(batch.sweep, seeds);
                for (int i = 0; i < seeds.length; i++) {
                    batch.done(runs.get(i).index, outcomes.get(i));
                }
            } catch (RuntimeException | Error e) {
                batch.fail(e);
            } finally {
                runs.reversed().forEach(this::requeue);
            }
        }
    }

    /**
     * Extends an assignment with the queued runs of the same batch that follow it. Assignments shrink towards the end,
     * so that all workers finish together.
     */
    private synchronized List<Run> assignMore(Run first, int wanted) {
        List<Run> runs = new ArrayList<>(List.of(first));
        int most = Math.min(wanted, waiting.size() / SHARE_OF_WAITING);
        while (runs.size() < most && waiting.element().batch == first.batch) {
            runs.add(waiting.remove());
            assigned.add(runs.getLast());
        }
        return runs;
    }

    /**
     * Returns the next run, or null once the scheduler is closed. An idle local thread takes over a run that a remote
     * worker has not finished yet.
     */
    private synchronized @Nullable Run take(boolean local) {
        while (!closed) {
            Run next = waiting.poll();
            if (next == null && local && !assigned.isEmpty()) {
                return assigned.removeFirst();
            }
            if (next == null) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return null;
                }
            } else if (next.batch.begins(next.index)) {
                if (!local) {
                    assigned.add(next);
                    notifyAll();
                }
                return next;
            }
        }
        return null;
    }

    /** Requeues a run that a remote worker has released, unless it is complete or a local thread has taken it over. */
    private synchronized void requeue(Run run) {
        if (assigned.remove(run) && run.batch.needs(run.index)) {
            waiting.addFirst(run);
            notifyAll();
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Stops the scheduler. The results of runs in progress are discarded. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }

    /** A set of runs that were submitted together. */
    public static final class Batch {
        private final Sweep sweep;
        private final long[] seeds;
        private final @Nullable Outcome[] outcomes;
        private @Nullable Throwable failure;
        private long beganNs;
        private long endedNs;

        private Batch(Sweep sweep, long[] seeds) {
            this.sweep = sweep;
            this.seeds = seeds;
            outcomes = new Outcome[seeds.length];
        }

        /** Passes each outcome to the callback in the order of the seeds, blocking until it is available. */
        public void each(Consumer<Outcome> callback) {
            for (int i = 0; i < seeds.length; i++) {
                callback.accept(await(i));
            }
        }

        /** Returns the interval from the start of the first run to the end of the last. */
        synchronized Span span() {
            return new Span(beganNs, endedNs);
        }

        private synchronized Outcome await(int index) {
            while (true) {
                Outcome outcome = outcomes[index];
                if (outcome != null) {
                    return outcome;
                }
                if (failure instanceof Refused refused) {
                    throw refused;
                }
                if (failure != null) {
                    throw new IllegalStateException("a run failed: " + failure.getMessage(), failure);
                }
                try {
                    wait();
                } catch (InterruptedException e) {
                    fail(e);
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("interrupted", e);
                }
            }
        }

        private synchronized boolean begins(int index) {
            beganNs = beganNs == 0 ? System.nanoTime() : beganNs;
            return needs(index);
        }

        private synchronized boolean needs(int index) {
            return failure == null && outcomes[index] == null;
        }

        private synchronized void done(int index, Outcome outcome) {
            if (outcomes[index] == null) {
                outcomes[index] = outcome;
                endedNs = System.nanoTime();
                notifyAll();
            }
        }

        private synchronized void fail(Throwable thrown) {
            if (failure == null) {
                failure = thrown;
                notifyAll();
            }
        }
    }

    /** A time interval on the monotonic clock. */
    record Span(long beganNs, long endedNs) {}
}
