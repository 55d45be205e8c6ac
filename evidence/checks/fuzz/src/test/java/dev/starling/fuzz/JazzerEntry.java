package dev.starling.fuzz;

import java.util.Arrays;
import java.util.List;

/**
 * The methods that Jazzer calls by name. Instrumenting the classes takes longer than a short search, so one process searches all selected
 * targets. The first byte of an input selects its target.
 */
public final class JazzerEntry {
    private static List<FuzzTarget> targets;
    private static long[] spentNs;
    private static int initialInputs;
    private static long searchStartNs;

    private JazzerEntry() {}

    /** Takes the name of a target or {@code all}, and the number of inputs that Jazzer runs before it starts to search. */
    public static void fuzzerInitialize(String[] arguments) {
        targets = select(arguments[0]);
        spentNs = new long[targets.size()];
        initialInputs = Integer.parseInt(arguments[1]);
    }

    /** Runs one input, unless its target has had twice its share of the time. The slowest targets would otherwise use nearly all of it. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length == 0) {
            return;
        }
        int index = targetIndex(input, targets);
        long startNs = System.nanoTime();
        if (initialInputs > 0) {
            initialInputs--;
            targets.get(index).check().accept(payload(input));
            searchStartNs = System.nanoTime();
        } else if (spentNs[index] <= 2 * (startNs - searchStartNs) / targets.size()) {
            targets.get(index).check().accept(payload(input));
            spentNs[index] += System.nanoTime() - startNs;
        }
    }

    static List<FuzzTarget> select(String name) {
        return name.equals("all") ? FuzzTargets.ALL : List.of(FuzzTargets.named(name));
    }

    static int targetIndex(byte[] input, List<FuzzTarget> selected) {
        return Byte.toUnsignedInt(input[0]) % selected.size();
    }

    static byte[] payload(byte[] input) {
        return Arrays.copyOfRange(input, 1, input.length);
    }
}
