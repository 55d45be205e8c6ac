package dev.starling.testbed.run;

import dev.starling.internal.core.text.Times;
import dev.starling.internal.core.util.Excerpt;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Advances virtual time as the user requests. On real sockets, time passes by itself. One thread uses this class. */
public final class Pace {
    /**
     * The state of the clock.
     *
     * @param speed the virtual seconds per real second; it is infinite for the maximum speed, and 1 on real sockets
     */
    public record State(boolean simulated, boolean paused, double speed) {}

    /** A time that no world reaches. */
    static final Duration NEVER = Duration.ofDays(36_500);

    static final List<Protocol.Form> FORMS = List.of(
            new Protocol.Form("pause, resume", "stop or restart virtual time"),
            new Protocol.Form("step TIME", "advance virtual time by TIME"),
            new Protocol.Form("speed X|max", "run X virtual seconds per second"));

    private static final Pattern COMMAND = Pattern.compile("(pause|resume|step|speed)(?:\\s+(.*))?", Pattern.DOTALL);
    private static final long SLICE_NS = 50_000_000;

    /** The longest computation between two looks at the commands and at Ctrl-C. */
    private static final long WALL_NS_MAX = 30_000_000;

    private final @Nullable SimulatedWorld world;
    private double speed = 1;
    private boolean paused;
    private boolean behind;
    private long stepsNs;
    private long wallNs = System.nanoTime();

    Pace(World world) {
        this.world = world instanceof SimulatedWorld simulated ? simulated : null;
    }

    /** Returns whether a command affects only the passage of time. */
    public static boolean concerns(String line) {
        return COMMAND.matcher(line.strip()).matches();
    }

    static String normalize(String line) {
        String normal = line.strip().replaceAll("\\s+", " ");
        String[] words = (normal + " ").split(" ", 2);
        String value = words[1].strip();
        if (words[0].equals("speed")) {
            factor(value);
        } else if (words[0].equals("step")) {
            time(value);
        } else if (!value.isEmpty()) {
            throw new IllegalArgumentException(words[0] + " takes no arguments");
        }
        return normal;
    }

    private static Duration time(String value) {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("step needs a time such as 100ms");
        }
        return Times.parse(value);
    }

    private static double factor(String value) {
        if (value.equals("max")) {
            return Double.POSITIVE_INFINITY;
        }
        double factor = value.matches("[0-9]{1,9}(\\.[0-9]{1,9})?") ? Double.parseDouble(value) : 0;
        if (factor == 0 || factor > 1e6) {
            throw new IllegalArgumentException(
                    "the speed must be more than 0 and at most 1000000, or max, not " + Excerpt.quote(value));
        }
        return factor;
    }

    /** Executes a normalized command. */
    Answer execute(String line) {
        if (world == null) {
            return Answer.refused(
                    "time can be stopped, stepped and sped up with --simulated only; restart the testbed with that option");
        }
        String[] words = line.split(" ", 2);
        return switch (words[0]) {
            case "pause" -> {
                paused = true;
                yield Answer.of("paused", Map.of(), "virtual time is paused");
            }
            case "resume" -> {
                paused = false;
                yield Answer.of("resumed", Map.of(), "virtual time is running");
            }
            case "step" -> {
                Duration time = time(words[1]);
                paused = true;
                stepsNs += time.toNanos();
                yield Answer.of("stepped", Map.of("ms", time.toNanos() / 1e6), "stepped " + time.toMillis() + " ms");
            }
            default -> {
                speed = factor(words[1]);
                yield Double.isInfinite(speed)
                        ? Answer.of("speed", Map.of("factor", "max"), "running at maximum speed")
                        : Answer.of("speed", Map.of("factor", speed), speed + " virtual seconds per second");
            }
        };
    }

    State state() {
        return new State(world != null, paused, speed);
    }

    /** Returns whether virtual time must advance now, instead of after a wait. */
    boolean isDue() {
        return world != null && (stepsNs > 0 || (!paused && (behind || Double.isInfinite(speed))));
    }

    /**
     * Advances virtual time by the amount that has become due since the last call.
     *
     * @param end the time beyond which it must not advance
     * @param fullSpeed whether to ignore the user's pause and speed
     * @param interrupted ends the call early, at an instant that does not depend on the speed
     */
    void advance(Duration end, boolean fullSpeed, BooleanSupplier interrupted) {
        long sinceNs = Math.min(System.nanoTime() - wallNs, WALL_NS_MAX);
        wallNs = System.nanoTime();
        if (world == null) {
            return;
        }
        long beganNs = world.elapsed().toNanos();
        long dueNs = Math.clamp(end.toNanos() - beganNs, 0, fullSpeed ? SLICE_NS : dueNs(sinceNs));
        behind = world.runUntil(
                () -> interrupted.getAsBoolean() || System.nanoTime() - wallNs > WALL_NS_MAX, Duration.ofNanos(dueNs));
        finishInstant();
        stepsNs = Math.max(0, stepsNs - (world.elapsed().toNanos() - beganNs));
    }

    private long dueNs(long sinceNs) {
        if (stepsNs > 0 || paused) {
            return stepsNs;
        }
        return Double.isInfinite(speed) ? SLICE_NS : (long) (sinceNs * speed);
    }

    /** Runs the remaining events of the present instant. A command begins only after those, so its time suffices to replay it. */
    void finishInstant() {
        if (world != null) {
            world.run(Duration.ZERO);
        }
    }
}
