package dev.starling.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Derives the schedule of a replay code that is only a seed. That is a released format, so no draw in this class may change. */
final class BareSeedSchedule {
    private static final long DURATION_MS_MIN = 200;

    private final RandomGenerator random;
    private final Collection<Node> nodes;
    private final long periodMs;

    BareSeedSchedule(RandomGenerator random, Collection<Node> nodes, long periodMs) {
        this.random = random;
        this.nodes = nodes;
        this.periodMs = periodMs;
    }

    /** Returns faults in order of their start. All end within the period. */
    List<Fault> generate(Set<FaultKind> allowed) {
        List<FaultKind> kinds = new ArrayList<>(allowed);
        kinds.retainAll(EnumSet.range(FaultKind.CRASH, FaultKind.DISK_ERROR));
        kinds.removeIf(kind -> candidates(kind).size() < (kind.isPartition() ? 2 : 1));
        if (kinds.isEmpty()) {
            return List.of();
        }
        Collections.shuffle(kinds, random);
        int enabled = random.nextInt(1, kinds.size() + 1);
        long count = logUniform(2, Math.clamp(periodMs / 5_000, 12, 200));
        List<Fault> faults = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            faults.add(draw(
                    kinds.get(random.nextInt(enabled)), i > 0 && random.nextInt(3) == 0 ? faults.getLast() : null));
        }
        faults.sort(Comparator.comparingLong(Fault::startMs));
        return faults;
    }

    private List<String> candidates(FaultKind kind) {
        return nodes.stream().filter(node -> node.canHave(kind)).map(Node::name).toList();
    }

    private Fault draw(FaultKind kind, @Nullable Fault previous) {
        List<String> names = new ArrayList<>(candidates(kind));
        Collections.shuffle(names, random);
        long startMs = random.nextInt(8) == 0 ? logUniform(1, 3_000) - 1 : random.nextLong(periodMs);
        if (previous != null && names.remove(previous.nodes().getFirst())) {
            names.addFirst(previous.nodes().getFirst());
            startMs = Math.max(0, previous.startMs() + previous.durationMs() + random.nextLong(-1_000, 2_000));
        }
        startMs = kind == FaultKind.CLOCK_SKEW ? 0 : Math.min(startMs, periodMs - 1);
        long durationMs =
                random.nextInt(3) == 0 ? random.nextLong(1, periodMs + 1) : logUniform(DURATION_MS_MIN, periodMs);
        int split = kind.isPartition() ? random.nextInt(1, names.size()) : 1;
        int end = !kind.isPartition()
                ? split
                : random.nextBoolean() ? names.size() : random.nextInt(split, names.size()) + 1;
        return new Fault(
                kind,
                List.copyOf(names.subList(0, split)),
                List.copyOf(names.subList(split, end)),
                startMs,
                kind.hasDuration() ? Math.min(durationMs, periodMs - startMs) : 0,
                amount(kind),
                null);
    }

    private long amount(FaultKind kind) {
        long sign = random.nextBoolean() ? 1 : -1;
        return switch (kind) {
            case CRASH_DURING_WRITE -> logUniform(1, 20) - 1;
            case PACKET_LOSS -> logUniform(5, 50);
            case PACKET_DELAY -> 100 * logUniform(1, 30);
            case CLOCK_SKEW -> sign * 100 * logUniform(1, 300);
            case CLOCK_JUMP -> sign * 1_000 * logUniform(1, Duration.ofDays(2).toSeconds());
            case SLOW_DNS -> 1_000 * logUniform(1, 20);
            case DISK_ERROR -> random.nextBoolean() ? 100 : logUniform(5, 50);
            default -> 0;
        };
    }

    private long logUniform(long min, long max) {
        return Math.round(min * StrictMath.pow((double) max / min, random.nextDouble()));
    }
}
