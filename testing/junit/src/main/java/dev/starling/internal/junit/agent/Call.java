package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.scope.Escape;
import dev.starling.internal.junit.scope.RunScope;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An intercepted call in a run. Its arguments have not been validated; an action leaves invalid ones to the JDK's own method.
 *
 * @param target the receiver, or null for a static method
 */
record Call(RunScope scope, @Nullable Object target, Object[] arguments) {
    Object receiver() {
        return Objects.requireNonNull(target);
    }

    Object argument(int index) {
        return arguments[index];
    }

    /** Returns the duration in a {@code long} argument and the {@link TimeUnit} after it. A negative one counts as zero. */
    Duration duration(int index) {
        return Duration.ofNanos(Math.max(0, ((TimeUnit) argument(index + 1)).toNanos((long) argument(index))));
    }

    /** Returns whether the call may add events to the run. That of a static initializer may not, because other runs would lack them. */
    boolean maySchedule() {
        Caller caller = Caller.find();
        return caller != null && caller.initializingClass() == null;
    }

    boolean mayBlock() {
        return scope.mayBlock() && maySchedule();
    }

    /** Reports the call, and returns null, so that the intercepted method runs. */
    @Nullable
    Object report(Escape escape) {
        Caller caller = Caller.find();
        if (caller != null) {
            scope.report(escape, caller);
        }
        return null;
    }
}
