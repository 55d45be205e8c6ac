package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a schedule. Its text form is {@code KIND:NODES[/OTHERS]@START[+DURATION][=AMOUNT][:TRIGGER]}, with times in milliseconds.
 *
 * @param nodes the affected nodes, or one side of a partition
 * @param others the other side of a partition
 * @param startMs the time since the faults began
 * @param amount a percentage, a time in milliseconds, a number of disk operations or the number of a cancellation, depending on the kind
 * @param trigger the step for which the fault waits after its start
 */
record Fault(
        FaultKind kind,
        List<String> nodes,
        List<String> others,
        long startMs,
        long durationMs,
        long amount,
        @Nullable Trigger trigger) {
    /** The duration of a fault that outlasts the run. Its text form is {@code forever}. */
    static final long FOREVER_MS = 1_000_000_000_000L;

    private static final String FOREVER = "forever";
    private static final Pattern TEXT = Pattern.compile(
            "([a-z-]+):([^/@]+)(?:/([^@]+))?@(\\d{1,12})(?:\\+(\\d{1,12}|forever))?(?:=(-?\\d{1,12}))?(?::(.*))?");

    static Fault parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "\"" + text
                            + "\" is not a fault; write KIND:NODE@START+DURATION with milliseconds, such as outage:alice@5000+2000");
        }
        FaultKind kind = FaultKind.parse(parts.group(1), text);
        if (kind.isPartition() == (parts.group(3) == null)) {
            throw new IllegalArgumentException(
                    "\"" + text
                            + "\" is not a fault; a partition needs two sides, as in alice/bob+seed, and other faults have one");
        }
        long amount = number(parts.group(6));
        long amountMax = switch (kind) {
            case PACKET_LOSS, DISK_ERROR -> 100;
            case CRASH_DURING_WRITE -> Integer.MAX_VALUE;
            default -> Long.MAX_VALUE;
        };
        if (amount > amountMax || (amount < 0 && kind != FaultKind.CLOCK_SKEW && kind != FaultKind.CLOCK_JUMP)) {
            throw new IllegalArgumentException("the amount in \"" + text + "\" is out of range; use "
                    + (amount < 0 ? "0 or more" : "at most " + amountMax));
        }
        Trigger trigger = parts.group(7) == null ? null : Trigger.parse(parts.group(7));
        if (kind == FaultKind.TASK_SWITCH
                && (trigger == null
                        || trigger.step() != Step.SWITCH
                        || !trigger.node().equals(parts.group(2)))) {
            throw new IllegalArgumentException(
                    "\"" + text
                            + "\" is not a fault; a task switch needs a step of its node, as in task-switch:alice@5000+20:alice:switch:3");
        }
        Fault fault = new Fault(
                kind,
                names(parts.group(2)),
                names(parts.group(3)),
                number(parts.group(4)),
                FOREVER.equals(parts.group(5)) ? FOREVER_MS : number(parts.group(5)),
                amount,
                trigger);
        fault.requireFittingStep(text);
        return fault;
    }

    private void requireFittingStep(String text) {
        boolean mustFailStep = kind == FaultKind.DIAL_FAILURE
                || kind == FaultKind.STREAM_RESET
                || (trigger != null && trigger.step().canOnlyFail());
        if (mustFailStep && !failsItsStep()) {
            throw new IllegalArgumentException(
                    "\"" + text
                            + "\" is not a fault; a single step fails only on its own node, without a duration or an amount, and with the kind that fits it, as in stream-reset:alice@50:alice:open:1");
        }
    }

    /** Returns whether only the step of the trigger fails. */
    boolean failsItsStep() {
        return trigger != null
                && durationMs == 0
                && amount == 0
                && nodes.equals(List.of(trigger.node()))
                && FaultKind.failing(trigger.step()).contains(kind);
    }

    private static List<String> names(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split("\\+", -1));
    }

    private static long number(@Nullable String text) {
        return text == null ? 0 : Long.parseLong(text);
    }

    Fault withTimes(long start, long duration) {
        return new Fault(kind, nodes, others, start, duration, amount, trigger);
    }

    Fault withAmount(long value) {
        return new Fault(kind, nodes, others, startMs, durationMs, value, trigger);
    }

    Fault withSides(List<String> one, List<String> other) {
        return new Fault(kind, one, other, startMs, durationMs, amount, trigger);
    }

    Fault withTrigger(@Nullable Trigger value) {
        return new Fault(kind, nodes, others, startMs, durationMs, amount, value);
    }

    boolean isLasting() {
        return durationMs == FOREVER_MS;
    }

    long endMs() {
        return startMs + durationMs;
    }

    List<String> allNodes() {
        return Stream.concat(nodes.stream(), others.stream()).toList();
    }

    /** Describes the fault, with the name of the step that has triggered it unless that is empty. */
    String describe(String stepName) {
        return (failsItsStep() ? effectOnStep() : effect())
                + (trigger == null ? "" : ", " + trigger.describe(stepName));
    }

    private String effectOnStep() {
        return switch (kind) {
            case PACKET_LOSS -> "one packet is lost";
            case CONNECTION_RESET -> "one connection is reset";
            case DISK_ERROR -> "one disk operation fails";
            default -> effect();
        };
    }

    private String effect() {
        String node = (nodes.size() > 1 && !kind.isPartition() ? "each of " : "") + String.join(", ", nodes);
        String other = String.join(", ", others);
        String lasts = isLasting() ? "the rest of the run" : seconds(durationMs);
        String offset = seconds(Math.abs(amount)) + (amount < 0 ? " behind" : " ahead");
        return switch (kind) {
            case CRASH -> node + " loses power for " + lasts;
            case CRASH_DURING_WRITE ->
                node + " loses power for " + lasts + " in the middle of "
                        + (amount == 0 ? "its next write" : "a later write");
            case KILL ->
                node + (isLasting() ? " is killed, and stays down" : " is killed, and restarts after " + lasts);
            case OUTAGE -> node + " is offline for " + lasts;
            case PARTITION -> "a partition separates " + node + " from " + other + " for " + lasts;
            case ONE_WAY_PARTITION -> "packets from " + node + " to " + other + " are lost for " + lasts;
            case PACKET_LOSS -> node + " loses " + amount + " % of its packets for " + lasts;
            case PACKET_DELAY -> "the packets of " + node + " are up to " + seconds(amount) + " late for " + lasts;
            case CONNECTION_RESET -> "the TCP connections of " + node + " are reset";
            case NAT_REBOOT -> "the NAT of " + node + " reboots";
            case ADDRESS_CHANGE -> node + " gets a new public address";
            case SUSPENSION -> node + " sleeps for " + lasts;
            case PAUSE -> node + " is frozen for " + lasts;
            case CLOCK_SKEW -> "the clock of " + node + " is " + offset + " from now on";
            case CLOCK_JUMP -> "the clock of " + node + " is " + offset + " for " + lasts;
            case SLOW_DNS -> "the DNS queries of " + node + " take " + seconds(amount) + " for " + lasts;
            case SILENT_DNS -> "the DNS queries of " + node + " get no response for " + lasts;
            case DISK_FULL -> "the disk of " + node + " is full for " + lasts;
            case DISK_ERROR -> amount + " % of the disk operations of " + node + " fail for " + lasts;
            case UNORDERED_DISK -> "the disk of " + node + " promises only what POSIX does";
            case SLOW_TASKS -> "the tasks of " + node + " are up to " + seconds(amount) + " late for " + lasts;
            case TASK_SWITCH -> "a task of " + node + " is switched out for " + lasts;
            case DIAL_FAILURE -> "one dial fails";
            case STREAM_RESET -> "one stream is reset";
            case CANCELLATION -> node + " runs its cancellation number " + amount;
        };
    }

    static String seconds(long millis) {
        return BigDecimal.valueOf(millis, 3).stripTrailingZeros().toPlainString() + " s";
    }

    @Override
    public String toString() {
        return kind.code() + ":" + String.join("+", nodes) + (others.isEmpty() ? "" : "/" + String.join("+", others))
                + "@" + startMs + (durationMs == 0 ? "" : isLasting() ? "+" + FOREVER : "+" + durationMs)
                + (amount == 0 ? "" : "=" + amount)
                + (trigger == null ? "" : ":" + trigger);
    }
}
