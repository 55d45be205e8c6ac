package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** Follows a run without faults, and lists a schedule for each fault that each of its steps can have (ADR 51). */
final class StepList implements FaultSource {
    static final List<FaultKind> KINDS = List.of(
            FaultKind.CRASH,
            FaultKind.CRASH_DURING_WRITE,
            FaultKind.KILL,
            FaultKind.PACKET_LOSS,
            FaultKind.CONNECTION_RESET,
            FaultKind.PAUSE,
            FaultKind.DISK_FULL,
            FaultKind.DISK_ERROR,
            FaultKind.UNORDERED_DISK,
            FaultKind.TASK_SWITCH,
            FaultKind.DIAL_FAILURE,
            FaultKind.STREAM_RESET,
            FaultKind.CANCELLATION);

    /** The time until a node restarts or a disk works again. */
    private static final long FAULT_MS = 1_000;

    /** A switch either lets only the other tasks of its instant overtake, or also several round trips. */
    private static final List<Long> SWITCHES_MS = List.of(1L, FAULT_MS);

    /** The steps that differ only in their time, with one of their faults. */
    private record Series(String node, Step step, String name, FaultKind kind, long variant) {}

    private final Set<FaultKind> kinds;
    private final Map<Series, List<Fault>> faults = new LinkedHashMap<>();
    private final Set<String> unorderedDisks = new HashSet<>();
    private final Set<String> sendersInEvent = new HashSet<>();
    private final LongSupplier events;
    private final long periodMs;
    private long event = -1;
    private boolean hasResult;
    private boolean incomplete;

    /** Creates an empty list. {@code events} returns the number of the simulator's current event. */
    StepList(Set<FaultKind> kinds, long periodMs, LongSupplier events) {
        this.kinds = kinds;
        this.periodMs = periodMs;
        this.events = events;
    }

    @Override
    public SortedSet<Long> timesMs() {
        return Collections.emptySortedSet();
    }

    @Override
    public List<Fault> atTime(long nowMs) {
        return List.of();
    }

    @Override
    public List<Fault> schedule() {
        return List.of();
    }

    @Override
    public List<Fault> atStep(Node node, Trigger step, String name, long nowMs) {
        Visit visit = new Visit(node, step, name, nowMs);
        FaultKind.failing(step.step()).forEach(kind -> visit.add(kind, 0, 0));
        switch (step.step()) {
            case SEND -> {
                if (isFirstInEvent(node + " " + name)) {
                    visit.addCrashes();
                    if (name.equals(Step.TCP)) {
                        visit.add(FaultKind.CONNECTION_RESET, 0, 0);
                    }
                }
            }
            // A crash is left out, because nothing outside the process changes until its next packet, task or write.
            case RECEIVE -> visit.addCancellations();
            case TASK -> {
                visit.addCrashes();
                visit.addCancellations();
            }
            case DISK -> {
                visit.add(FaultKind.DISK_FULL, FAULT_MS, 0);
                // With this fault, the cleanup fails too.
                visit.add(FaultKind.DISK_ERROR, FAULT_MS, 100);
                if (allows(node, FaultKind.CRASH_DURING_WRITE)) {
                    visit.list(FaultKind.CRASH, FAULT_MS, 0);
                    visit.add(FaultKind.KILL, FAULT_MS, 0);
                }
                if (allows(node, FaultKind.UNORDERED_DISK)) {
                    unorderedDisks.add(node.name());
                }
            }
            case POINT -> {
                visit.addCrashes();
                visit.add(FaultKind.PAUSE, FAULT_MS, 0);
            }
            case SWITCH -> {
                if (allows(node, FaultKind.TASK_SWITCH) && node.canSwitchTask()) {
                    SWITCHES_MS.stream()
                            .map(ms -> Math.min(ms, periodMs - nowMs))
                            .distinct()
                            .forEach(ms -> visit.list(FaultKind.TASK_SWITCH, ms, 0));
                }
            }
            case PACKET, DIAL, OPEN, HANDLER, MESSAGE, READ -> {}
        }
        return List.of();
    }

    /** All packets of one event are reported at its end, so a fault after any of them gives the same run. */
    private boolean isFirstInEvent(String sender) {
        if (events.getAsLong() != event) {
            event = events.getAsLong();
            sendersInEvent.clear();
        }
        return sendersInEvent.add(sender);
    }

    private boolean allows(Node node, FaultKind kind) {
        return kinds.contains(kind) && node.canHave(kind);
    }

    /** Notes whether the test has had to wait for a condition after the period. Only the first concerns the scenario's own result. */
    void onEventually(boolean waits) {
        incomplete |= waits && !hasResult;
        hasResult = true;
    }

    boolean isIncomplete() {
        return incomplete;
    }

    /** Returns the number of schedules. */
    int size() {
        return faults.values().stream().mapToInt(List::size).sum();
    }

    /**
     * Returns up to {@code max} schedules. The series take turns, so that rare steps come
     * first and mainly the long series, such as the packets of a download, are sampled.
     */
    List<List<Fault>> schedules(long seed, long max) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Map.Entry<Double, Fault>> ranked = new ArrayList<>();
        for (List<Fault> series : faults.values()) {
            List<Fault> shuffled = new ArrayList<>(series);
            Collections.shuffle(shuffled, random);
            for (int turn = 0; turn < shuffled.size(); turn++) {
                ranked.add(Map.entry((turn + random.nextDouble()) / weight(shuffled.get(turn)), shuffled.get(turn)));
            }
        }
        ranked.sort(Map.Entry.comparingByKey());
        // Even the smallest sample has each kind of fault.
        Map<FaultKind, Fault> firstOfKind = new LinkedHashMap<>();
        ranked.forEach(entry -> firstOfKind.putIfAbsent(entry.getValue().kind(), entry.getValue()));
        List<Fault> order = new ArrayList<>(firstOfKind.values());
        ranked.stream()
                .map(Map.Entry::getValue)
                .filter(fault -> !firstOfKind.containsValue(fault))
                .forEach(order::add);
        return order.stream().limit(max).map(this::withUnorderedDisk).toList();
    }

    /** A crash or a lost connection starts the same recovery at most steps, whereas each of the other faults needs code of its own. */
    private static int weight(Fault fault) {
        return switch (fault.kind()) {
            case CRASH, KILL, CONNECTION_RESET ->
                Objects.requireNonNull(fault.trigger()).step() == Step.DISK ? 2 : 1;
            // All packets of a node are one series.
            case PACKET_LOSS -> 16;
            default -> 4;
        };
    }

    /** An unordered disk changes no step, and a power cut can leave it in every state that an ordered one can have. */
    private List<Fault> withUnorderedDisk(Fault fault) {
        return fault.kind() == FaultKind.CRASH && unorderedDisks.containsAll(fault.nodes())
                ? List.of(new Fault(FaultKind.UNORDERED_DISK, fault.nodes(), List.of(), 0, 0, 0, null), fault)
                : List.of(fault);
    }

    /** One step of the run. */
    private final class Visit {
        private final Node node;
        private final Trigger step;
        private final String name;
        private final long nowMs;

        Visit(Node node, Trigger step, String name, long nowMs) {
            this.node = node;
            this.step = step;
            this.name = name;
            this.nowMs = nowMs;
        }

        void addCrashes() {
            add(FaultKind.CRASH, FAULT_MS, 0);
            add(FaultKind.KILL, FAULT_MS, 0);
        }

        void addCancellations() {
            for (int number = 1; number <= node.cancellations(); number++) {
                add(FaultKind.CANCELLATION, 0, number);
            }
        }

        void add(FaultKind kind, long durationMs, long amount) {
            if (allows(node, kind)) {
                list(kind, durationMs, amount);
            }
        }

        void list(FaultKind kind, long durationMs, long amount) {
            faults.computeIfAbsent(
                            new Series(node.name(), step.step(), name, kind, durationMs + amount),
                            series -> new ArrayList<>())
                    .add(new Fault(
                            kind,
                            List.of(node.name()),
                            List.of(),
                            nowMs,
                            Math.min(durationMs, periodMs - nowMs),
                            amount,
                            step));
        }
    }
}
