package dev.starling.cli.compute;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.FileErrors;
import dev.starling.cli.frame.StopSignal;
import dev.starling.compute.Outcome;
import dev.starling.compute.Worker;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.SettledUnit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Computes all units on this computer, on several threads that each drive one worker process. */
final class LocalComputation {
    private final ResultStore units;
    private final StopSignal stop;
    private final JobReporter report;
    private final List<String> names;
    private final AtomicInteger next = new AtomicInteger();
    private volatile boolean over;
    private final AtomicInteger computations = new AtomicInteger();
    private final AtomicReference<@Nullable RuntimeException> broken = new AtomicReference<>();

    LocalComputation(ResultStore units, StopSignal stop, JobReporter report) {
        this.units = units;
        this.stop = stop;
        this.report = report;
        names = units.names();
    }

    int run(Worker first, int many) throws IOException {
        List<Worker> workers = new ArrayList<>(List.of(first));
        while (workers.size() < Math.min(many, names.size())) {
            workers.add(first.another());
        }
        List<Thread> threads = workers.stream()
                .map(worker -> Thread.ofVirtual().name("computes").start(() -> work(worker)))
                .toList();
        try {
            for (Thread thread : threads) {
                while (thread.isAlive()) {
                    stop.within(Duration.ofMillis(50));
                    stop.check();
                }
            }
        } catch (StopSignal.Stopped interrupted) {
            over = true;
            report.interrupted(computations.get());
            throw interrupted;
        } finally {
            over = true;
            next.set(names.size());
            workers.forEach(Worker::close);
            report.clear();
        }
        RuntimeException why = broken.get();
        if (why != null) {
            throw why;
        }
        return report.finish(computations.get(), "");
    }

    private void work(Worker worker) {
        try (worker) {
            for (int i = next.getAndIncrement(); i < names.size(); i = next.getAndIncrement()) {
                one(worker, i);
            }
        } catch (RuntimeException e) {
            stopped(e);
        } catch (IOException e) {
            stopped(new CommandFailed("cannot save a result: " + FileErrors.text(e)));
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
                report.failed(name, FileErrors.text(unreadable));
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
