package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.compute.Worker;

/** The runtime for the programs of jobs. Simulations and tests substitute their own. It must be thread-safe. */
@FunctionalInterface
public interface Programs {
    /** The default runtime, which runs WebAssembly in one child process per core. */
    Programs IN_PROCESSES = (program, limits) -> running(Worker.of(program, limits));

    /**
     * Validates a program and returns an executor for it.
     *
     * @throws dev.starling.compute.ProgramRefused with the reason
     */
    Running open(byte[] program, Limits limits);

    /** An executor that runs one program on successive inputs. */
    interface Running extends AutoCloseable {
        /** Runs the program and blocks until it ends. */
        Outcome run(byte[] input);

        /** Returns another executor for the same program. */
        Running duplicate();

        /** Stops the current run and prevents further ones. Any thread may call this. */
        @Override
        void close();
    }

    private static Running running(Worker worker) {
        return new Running() {
            @Override
            public Outcome run(byte[] input) {
                return worker.run(input);
            }

            @Override
            public Running duplicate() {
                return running(worker.duplicate());
            }

            @Override
            public void close() {
                worker.close();
            }
        };
    }
}
