package dev.starling.testbed.lab;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Whoever does runs of experiments: threads of this process, and hands elsewhere that {@link #hire} adds. They take from one queue, so the
 * faster ones do more. The outcomes do not depend on who they are, how many, or whether some leave in the middle: a run is a function of
 * its seed, what a hand did not finish is done by another, and all come out in the order in which they were asked for.
 */
public final class Crew implements AutoCloseable {
    /** Does runs somewhere else, one after another. */
    public interface Hand {
        /**
         * Does one.
         *
         * @throws Left when it does no more; the run goes to others
         * @throws Refused when the whole work is to end
         */
        Outcome run(Sweep sweep, long seed) throws Left;

        /** How many runs it wants next, from 1 on: several where asking costs much beside one. */
        default int appetite(Sweep sweep) {
            return 1;
        }

        /** Does several, as {@link #run} does one; the outcomes in the order of the seeds. */
        default List<Outcome> runAll(Sweep sweep, long[] seeds) throws Left {
            List<Outcome> outcomes = new ArrayList<>();
            for (long seed : seeds) {
                outcomes.add(run(sweep, seed));
            }
            return outcomes;
        }
    }

    /** A hand that does no more runs. */
    public static final class Left extends Exception {
        private static final long serialVersionUID = 1L;

        /** @param why in words for people */
        public Left(String why) {
            super(why);
        }
    }

    /** The work cannot go on, for a reason that people can do something about. */
    public static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** @param why in words for people, with what to do */
        public Refused(String why) {
            super(why);
        }
    }

    /** One run: waiting, or with somebody. */
    private record Run(Batch batch, int index) {}

    /** One hand gets at most one in so many of the runs that wait. */
    private static final int SHARE_OF_WAITING = 8;

    /** Nobody has begun these. */
    private final Deque<Run> waiting = new ArrayDeque<>();
    /** Hands elsewhere have these, the oldest first. */
    private final List<Run> lent = new ArrayList<>();

    private boolean closed;

    /** @param threads how many runs go at once in this process, from 1 on */
    public Crew(int threads) {
        for (int i = 0; i < threads; i++) {
            Thread.ofVirtual().name("run-" + i).start(this::work);
        }
    }

    /** Asks for runs. They begin when those are under way that were asked for earlier. */
    public Batch ask(Sweep sweep) {
        return ask(sweep, sweep.seeds());
    }

    /** Asks for the runs of a part of its seeds. */
    public synchronized Batch ask(Sweep sweep, long... seeds) {
        Batch batch = new Batch(sweep, seeds.clone());
        for (int i = 0; i < seeds.length; i++) {
            waiting.add(new Run(batch, i));
        }
        notifyAll();
        return batch;
    }

    /**
     * Adds a hand until it leaves or the crew is dismissed.
     *
     * @param left told why it has left; not when there is nothing left to do
     */
    public void hire(String name, Hand hand, Consumer<String> left) {
        // Runs leave a virtual thread's carrier only when they end: one that waits for an answer would wake too late.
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
            List<Run> runs = lendMore(run, hand.appetite(batch.sweep));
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
                runs.reversed().forEach(this::takeBack);
            }
        }
    }

    /** A run that is lent, and those of its batch that wait behind it; fewer towards the end, so that all end together. */
    private synchronized List<Run> lendMore(Run first, int wanted) {
        List<Run> runs = new ArrayList<>(List.of(first));
        int most = Math.min(wanted, waiting.size() / SHARE_OF_WAITING);
        while (runs.size() < most && waiting.element().batch == first.batch) {
            runs.add(waiting.remove());
            lent.add(runs.getLast());
        }
        return runs;
    }

    /** The next run; null when the crew is dismissed. Threads that have nothing else do again what hands elsewhere are slow with. */
    private synchronized @Nullable Run take(boolean here) {
        while (!closed) {
            Run next = waiting.poll();
            if (next == null && here && !lent.isEmpty()) {
                return lent.removeFirst();
            }
            if (next == null) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return null;
                }
            } else if (next.batch.begins(next.index)) {
                if (!here) {
                    lent.add(next);
                    notifyAll();
                }
                return next;
            }
        }
        return null;
    }

    /** A run that no hand elsewhere has any more is left to others, unless it is done or a thread here has it. */
    private synchronized void takeBack(Run run) {
        if (lent.remove(run) && run.batch.needs(run.index)) {
            waiting.addFirst(run);
            notifyAll();
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Dismisses the crew. Runs that are under way are of no use to anybody. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }

    /** Runs that were asked for together. */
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

        /** Tells every outcome in the order of the seeds, as soon as all before it are there. */
        public void each(Consumer<Outcome> told) {
            for (int i = 0; i < seeds.length; i++) {
                told.accept(await(i));
            }
        }

        /** From the beginning of the first run to the end of the last one. */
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

    /** Two moments of the same clock. */
    record Span(long beganNs, long endedNs) {}
}
