package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The step at which a fault begins. Its text form is {@code NODE:STEP:NUMBER}.
 *
 * @param number which of the node's steps of that kind it is, counted from 1 at the fault's start
 */
record Trigger(String node, Step step, int number) {
    static Trigger parse(String text) {
        String[] parts = text.split(":", -1);
        List<String> codes = Arrays.stream(Step.values()).map(Trigger::code).toList();
        if (parts.length != 3 || !codes.contains(parts[1]) || !parts[2].matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException("\"" + text
                    + "\" is not a step; write NODE:STEP:NUMBER, such as alice:disk:2, where STEP is one of: "
                    + String.join(", ", codes));
        }
        return new Trigger(parts[0], Step.values()[codes.indexOf(parts[1])], Integer.parseInt(parts[2]));
    }

    static String code(Step step) {
        return step.name().toLowerCase(Locale.ROOT);
    }

    /** Describes the moment, with the name of the step unless that is empty. */
    String describe(String name) {
        String quoted = " \"" + name + '"';
        String protocol = name.isEmpty() ? "" : " of " + name;
        return switch (step) {
            case SEND -> "just after " + node + " has sent a packet";
            case RECEIVE -> "just after " + node + " has received a packet";
            case TASK -> "just after " + node + " has run " + (name.isEmpty() ? "a task" : "the task" + quoted);
            case DISK -> "just before a disk operation of " + node + (name.isEmpty() ? "" : " on" + quoted);
            case READ -> "as " + node + " reads" + (name.isEmpty() ? " from its disk" : quoted);
            case PACKET -> "as " + node + " sends it" + (name.isEmpty() ? "" : " over " + name);
            case DIAL -> "as " + node + " dials" + (name.isEmpty() ? "" : " " + name);
            case OPEN -> "as " + node + " opens a stream" + protocol;
            case HANDLER -> "just before " + node + " calls the handler of a stream" + protocol;
            case MESSAGE -> "just before " + node + " receives data or a FIN on a stream" + protocol;
            case SWITCH ->
                "at " + (name.isEmpty() ? "a lock, an atomic operation or a disk operation of " + node : name);
            case POINT ->
                "when " + node + " reaches " + (name.isEmpty() ? "a fault point" : "the fault point" + quoted);
        };
    }

    @Override
    public String toString() {
        return node + ":" + code(step) + ":" + number;
    }
}
