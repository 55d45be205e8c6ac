package dev.starling.internal.programs.local;

import dev.starling.compute.Outcome;
import dev.starling.compute.Worker;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.peer.PeerException;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.SettledUnit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Computes all units on this computer, on several threads that each drive one worker process. */
public final class LocalComputation {
    private final ResultStore units;
    private final UnitListener report;
    private final List<String> names;
    private final AtomicInteger next = new AtomicInteger();
    private volatile boolean over;
    private final AtomicInteger computations = new AtomicInteger();
    private final AtomicReference<@Nullable RuntimeException> broken = new AtomicReference<>();

    public LocalComputation(ResultStore units, UnitListener report) {
        this.units = units;
        this.report = report;
        names = units.names();
    }

    /** Returns the number of units that have been computed so far. */
    public int computations() {
        return computations.get();
    }

    /**
     * Blocks until all units are computed, with up to {@code many} workers.
     *
     * @param pause waits briefly, and cancels the computation by throwing
     */
    public void run(Worker first, int many, Runnable pause) {
        List<Worker> workers = new ArrayList<>(List.of(first));
        while (workers.size() < Math.min(many, names.size())) {
            workers.add(first.duplicate());
        }
        List<Thread> threads = workers.stream()
                .map(worker -> Thread.ofVirtual().name("computes").start(() -> work(worker)))
                .toList();
        try {
            for (Thread thread : threads) {
                while (thread.isAlive()) {
                    pause.run();
                }
            }
        } finally {
            over = true;
            next.set(names.size());
            workers.forEach(Worker::close);
        }
        RuntimeException why = broken.get();
        if (why != null) {
            throw why;
        }
    }

    private void work(Worker worker) {
        try (worker) {
            for (int i = next.getAndIncrement(); i < names.size(); i = next.getAndIncrement()) {
                one(worker, i);
            }
        } catch (RuntimeException e) {
            stopped(e);
        } catch (IOException e) {
            stopped(new PeerException(PeerException.Code.STORAGE, "cannot save a result: " + FileProblems.text(e)));
        }
    }

    private void stopped(RuntimeException why) {
        broken.compareAndSet(null, why);
        next.set(names.size());
    }

    private void one(Worker worker, int unit) throws IOException {
        String name = names.get(unit);
        if (!units.known().containsKey(name)) {
            byte[] input;
            try {
                input = units.input(name);
            } catch (IOException unreadable) {
                report.failed(name, FileProblems.text(unreadable));
                return;
            }
            Outcome outcome = worker.run(input);
            if (over) {
                return;
            }
            computations.incrementAndGet();
            if (!outcome.isDone()) {
                report.failed(name, outcome);
                return;
            }
            try {
                units.store(name, new SettledUnit(unit, outcome, List.of(Job.OWN)));
            } catch (IllegalArgumentException e) {
                report.failed(name, String.valueOf(e.getMessage()));
                return;
            }
        }
        report.done(name);
    }
}
