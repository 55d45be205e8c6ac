package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.compute.Worker;

/** What runs programs; the real one has a process for each core. */
@FunctionalInterface
public interface Programs {
    /** WebAssembly in processes of their own. */
    Programs IN_PROCESSES = (program, limits) -> running(Worker.of(program, limits));

    /**
     * Looks at a program.
     *
     * @throws dev.starling.compute.ProgramRefused with the reason
     */
    Running open(byte[] program, Limits limits);

    /** One place where a program runs, for one input after another. */
    interface Running extends AutoCloseable {
        /** Waits for it. */
        Outcome run(byte[] input);

        /** Another one for the same program. */
        Running another();

        /** Ends what runs, from any thread, and for good. */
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
            public Running another() {
                return running(worker.another());
            }

            @Override
            public void close() {
                worker.close();
            }
        };
    }
}
