package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * The kinds of faults of one run. It leaves out a random subset, because some faults mask others (Groce et al., "Swarm Testing", ISSTA
 * 2012), and prefers those that the victim can notice.
 */
final class FaultMix {
    /** A kind that is left out still has a weight, so that a node which allows no other kind gets faults. */
    private static final double LEFT_OUT = 1e-6;

    private final Dice dice;
    private final Set<FaultKind> allowed;
    private final List<FaultKind> temporary;
    private final Set<FaultKind> enabled = EnumSet.noneOf(FaultKind.class);
    private final double combining;
    private final boolean even;

    /** Creates a mix. An even one does not favour crashes and partitions, so that the rarer kinds also occur often. */
    FaultMix(Dice dice, Set<FaultKind> allowed, boolean even) {
        this.even = even;
        this.dice = dice;
        this.allowed = allowed;
        temporary = allowed.stream()
                .filter(kind -> !kind.isPermanent() && kind != FaultKind.TASK_SWITCH && !kind.needsEveryStep())
                .toList();
        double share = dice.oneOf(List.of(0.15, 0.3, 0.5, 1.0));
        for (FaultKind kind : temporary) {
            if (dice.chance(!even && (kind == FaultKind.PARTITION || kind == FaultKind.CRASH) ? 0.7 : share)) {
                enabled.add(kind);
            }
        }
        combining = dice.oneOf(List.of(0.0, 0.0, 0.3, 0.8));
    }

    boolean allows(Node node, FaultKind kind) {
        return allowed.contains(kind) && node.canHave(kind);
    }

    boolean allowsAny(Node node) {
        return temporary.stream().anyMatch(node::canHave);
    }

    /** Returns the kinds for an incident that begins at an arbitrary time. */
    List<FaultKind> draw(Node victim) {
        return combine(
                victim,
                kind -> (even ? Math.min(1, weight(victim, kind)) : weight(victim, kind))
                        * (enabled.contains(kind) ? 1 : LEFT_OUT));
    }

    /** Returns the kinds for an incident that begins at a step. The first acts at once, and so can use a short window. */
    List<FaultKind> drawAbrupt(Node victim, Step step) {
        return combine(victim, kind -> switch (kind) {
            case CRASH -> 16;
            case KILL -> 6;
            case PAUSE -> step == Step.POINT ? 32 : 2;
            case OUTAGE, PARTITION -> 2;
            case ONE_WAY_PARTITION, CONNECTION_RESET, SUSPENSION -> 1;
            case DISK_ERROR, DISK_FULL -> step == Step.DISK ? 3 : LEFT_OUT;
            default -> LEFT_OUT;
        });
    }

    private List<FaultKind> combine(Node victim, ToDoubleFunction<FaultKind> weights) {
        List<FaultKind> options = temporary.stream().filter(victim::canHave).toList();
        List<FaultKind> kinds = new ArrayList<>();
        dice.weighted(options, weights).ifPresent(kinds::add);
        if (dice.chance(combining)) {
            dice.weighted(options, kind -> kinds.contains(kind) ? 0 : companionWeight(victim, kind))
                    .ifPresent(kinds::add);
        }
        return addClockJump(victim, kinds);
    }

    /** A wrong clock hides no other fault, and it does harm mostly while another one makes the program rely on its timeouts. */
    List<FaultKind> addClockJump(Node victim, List<FaultKind> others) {
        List<FaultKind> kinds = new ArrayList<>(others);
        if (victim.activity.readsWallClock()
                && allows(victim, FaultKind.CLOCK_JUMP)
                && !kinds.contains(FaultKind.CLOCK_JUMP)
                && dice.chance(0.8)) {
            kinds.add(FaultKind.CLOCK_JUMP);
        }
        return kinds;
    }

    private static double weight(Node victim, FaultKind kind) {
        return switch (kind) {
            // A partition has many more shapes than any other kind.
            case PARTITION -> 24;
            case CRASH -> 6;
            case KILL, OUTAGE, ONE_WAY_PARTITION -> 3;
            case PAUSE, PACKET_LOSS, PACKET_DELAY, SLOW_TASKS -> 2;
            case CRASH_DURING_WRITE, DISK_FULL, DISK_ERROR -> victim.activity.usesDisk() ? 2 : 0.2;
            default -> 1;
        };
    }

    /** A second kind is useful if it does not hide the first. One that stops the victim hides most. */
    private static double companionWeight(Node victim, FaultKind kind) {
        return switch (kind) {
            case CRASH, KILL, OUTAGE, PAUSE, SUSPENSION -> 0.2;
            case PARTITION, ONE_WAY_PARTITION -> 2;
            default -> weight(victim, kind);
        };
    }

    long amount(FaultKind kind) {
        // A pause already looks like a jump forwards.
        long sign = dice.chance(kind == FaultKind.CLOCK_JUMP ? 0.3 : 0.5) ? 1 : -1;
        return switch (kind) {
            case CRASH_DURING_WRITE -> dice.logUniform(1, 20) - 1;
            case PACKET_LOSS -> dice.logUniform(5, 50);
            case PACKET_DELAY -> 100 * dice.logUniform(1, 30);
            case CLOCK_SKEW -> sign * 100 * dice.logUniform(1, 300);
            case CLOCK_JUMP ->
                sign * 1_000 * dice.logUniform(1, Duration.ofDays(2).toSeconds());
            case SLOW_DNS -> 1_000 * dice.logUniform(1, 20);
            case DISK_ERROR -> dice.chance(0.5) ? 100 : dice.logUniform(5, 50);
            case SLOW_TASKS -> dice.logUniform(10, 1_000);
            default -> 0;
        };
    }
}
