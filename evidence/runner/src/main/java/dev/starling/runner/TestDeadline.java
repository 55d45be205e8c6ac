package dev.starling.runner;

import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Reports a test or a class's set-up that does not end. JUnit's own timeout either relies on an interrupt, which a loop in virtual time
 * ignores, or moves every test to another thread than its set-up.
 */
final class TestDeadline implements TestExecutionListener {
    static final String PROPERTY = "starling.test.deadline-seconds";

    private final Timer timer = new Timer("test deadline", /* isDaemon= */ true);
    private final Duration deadline;
    private final Consumer<String> overdue;
    private Runnable cancel = () -> {};

    /** Creates a deadline. {@code overdue} gets the name of the test and the stack of its thread. */
    TestDeadline(Duration deadline, Consumer<String> overdue) {
        this.deadline = deadline;
        this.overdue = overdue;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        restart(TestReport.name(test));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        restart("The code after " + TestReport.name(test));
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        timer.cancel();
    }

    private synchronized void restart(String name) {
        cancel.run();
        Thread thread = Thread.currentThread();
        TimerTask task = new TimerTask() {
            @Override
            public void run() {
                StringBuilder text = new StringBuilder(name + " has not ended within " + deadline.toSeconds()
                        + " s; if it needs longer, set -D" + PROPERTY);
                for (StackTraceElement frame : thread.getStackTrace()) {
                    text.append("\n        at ").append(frame);
                }
                overdue.accept(text.toString());
            }
        };
        cancel = task::cancel;
        timer.schedule(task, deadline.toMillis());
    }
}
