package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** A kind of fault in a schedule. Later releases may add kinds. The constants are immutable and thread-safe. */
public enum FaultKind {
    /** The machine loses power, and boots again later. Its peers are not notified, and writes that were not synced are kept, torn or lost. */
    CRASH,
    /** Like {@link #CRASH}, but between two of the program's next disk operations. */
    CRASH_DURING_WRITE,
    /** The process is killed and later restarted. Its TCP connections are reset, and the disk keeps everything. */
    KILL,
    /** The machine is disconnected from the network. */
    OUTAGE,
    /** Two groups of machines cannot reach each other. Machines in neither group reach both. */
    PARTITION,
    /** Packets from one group of machines to another are lost, but not those in the opposite direction. */
    ONE_WAY_PARTITION,
    /** Between 5 % and 50 % of a machine's packets are lost. */
    PACKET_LOSS,
    /** Each packet of a machine is delayed by a random time of up to 3 s, which also reorders them. */
    PACKET_DELAY,
    /** All TCP connections of a machine are reset. */
    CONNECTION_RESET,
    /** The machine's NAT forgets its mappings. */
    NAT_REBOOT,
    /** The machine's NAT gets a new public address. */
    ADDRESS_CHANGE,
    /** The machine sleeps. Its wall clock keeps running, and its monotonic clock stops. */
    SUSPENSION,
    /** The machine is frozen while both clocks keep running, so its timeouts expire late and all at once. */
    PAUSE,
    /** The wall clock is off by up to 30 s for the rest of the run. */
    CLOCK_SKEW,
    /** The wall clock jumps forwards or backwards by up to two days, and is corrected later. */
    CLOCK_JUMP,
    /** The name server takes between 1 s and 20 s to respond. */
    SLOW_DNS,
    /** The name server does not respond. */
    SILENT_DNS,
    /** The disk has no free space. */
    DISK_FULL,
    /** Some or all disk operations fail. */
    DISK_ERROR,
    /** For the whole run, the disk {@linkplain dev.starling.sim.SimulatedHost#reorderDisk promises only what POSIX does}. */
    UNORDERED_DISK,
    /** Each turn of a task takes a random time of up to 1 s, so tasks overtake each other while the network keeps running. */
    SLOW_TASKS,
    /**
     * A task stops for up to 2 s at a lock, an atomic operation or a disk operation, while all others continue. This needs
     * {@link SimulationTest#simulateThreads}.
     */
    TASK_SWITCH,
    /** One dial over TCP or QUIC finds no route. This needs {@link SimulationTest#everyStep}. */
    DIAL_FAILURE,
    /** One stream is reset before it opens, reaches its handler or delivers a message. This needs {@link SimulationTest#everyStep}. */
    STREAM_RESET,
    /** The node runs an action that it has passed to {@link Node#cancelWith}. This needs {@link SimulationTest#everyStep}. */
    CANCELLATION;

    boolean needsEveryStep() {
        return this == DIAL_FAILURE || this == STREAM_RESET || this == CANCELLATION;
    }

    /** Returns the kinds that can make a step itself fail. */
    static List<FaultKind> failing(Step step) {
        return switch (step) {
            case PACKET -> List.of(PACKET_LOSS);
            case DIAL -> List.of(DIAL_FAILURE);
            case OPEN, HANDLER, MESSAGE -> List.of(STREAM_RESET, CONNECTION_RESET);
            case DISK, READ -> List.of(DISK_ERROR);
            case SEND, RECEIVE, TASK, POINT, SWITCH -> List.of();
        };
    }

    /** Returns the name in reports and replay codes. */
    String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the kind with a code, which is a part of the given text. */
    static FaultKind parse(String code, String text) {
        List<String> codes = Arrays.stream(values()).map(FaultKind::code).toList();
        if (!codes.contains(code)) {
            throw new IllegalArgumentException(
                    "unknown kind of fault in \"" + text + "\"; use one of: " + String.join(", ", codes));
        }
        return values()[codes.indexOf(code)];
    }

    boolean hasDuration() {
        return this != CONNECTION_RESET && this != NAT_REBOOT && this != ADDRESS_CHANGE && !isPermanent();
    }

    boolean isPermanent() {
        return this == CLOCK_SKEW || this == UNORDERED_DISK;
    }

    boolean endsProcess() {
        return this == CRASH || this == KILL || this == CRASH_DURING_WRITE;
    }

    boolean hasTimeAmount() {
        return this == PACKET_DELAY
                || this == CLOCK_SKEW
                || this == CLOCK_JUMP
                || this == SLOW_DNS
                || this == SLOW_TASKS;
    }

    boolean isPartition() {
        return this == PARTITION || this == ONE_WAY_PARTITION;
    }

    /** Returns whether a fault can pass unnoticed. A host then counts its effects under {@link #code}. */
    boolean isCountedByHost() {
        return switch (this) {
            case CONNECTION_RESET, NAT_REBOOT, ADDRESS_CHANGE, SLOW_DNS, SILENT_DNS, DISK_FULL, DISK_ERROR -> true;
            default -> false;
        };
    }
}
