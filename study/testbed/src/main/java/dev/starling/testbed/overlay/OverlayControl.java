package dev.starling.testbed.overlay;

import dev.starling.testbed.Control;
import dev.starling.testbed.ControlText;
import java.util.List;

/** A command to a running overlay. Its text form is used in the terminal, the web UI and scenario files. */
public sealed interface OverlayControl {
    /** The maximum number of peers that one command can add. */
    int MANY = 100;

    /** {@code kill WHOM} */
    record Kill(Victims victims) implements OverlayControl {}

    /** {@code join [N]} */
    record Join(int count) implements OverlayControl {}

    /** {@code partition 0-4 | 5-9} */
    record Partition(List<List<Integer>> parts) implements OverlayControl {}

    /** {@code partition 50%}: separates this fraction of the peers, drawn with the job's seed, from the others. */
    record Split(double share) implements OverlayControl {}

    /** {@code heal} */
    record Heal() implements OverlayControl {}

    /** {@code hostile N} */
    record Hostile(int count) implements OverlayControl {}

    /** {@code overlay NAME}: restarts the same number of peers with another overlay. */
    record Become(OverlayKind kind) implements OverlayControl {}

    /**
     * Parses a line.
     *
     * @throws IllegalArgumentException if the line is invalid, with a message that names the expected form
     */
    static OverlayControl parse(String line) {
        String[] words = line.strip().split("\\s+", 2);
        String rest = words.length < 2 ? "" : words[1];
        return switch (words[0]) {
            case "kill" -> new Kill(Victims.parse(rest));
            case "join" -> new Join(rest.isEmpty() ? 1 : count(rest));
            case "partition" -> partition(rest);
            case "heal" -> {
                if (!rest.isEmpty()) {
                    throw new IllegalArgumentException("heal takes no arguments: it ends the partition");
                }
                yield new Heal();
            }
            case "hostile" -> new Hostile(count(rest));
            case "overlay" -> new Become(OverlayKind.parse(rest));
            default ->
                throw new IllegalArgumentException("there is no command \"" + line.strip()
                        + "\"; the commands are: kill WHOM, join [N], partition PARTS, heal, hostile N, overlay NAME");
        };
    }

    private static int count(String text) {
        if (!text.matches("\\d{1,3}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > MANY) {
            throw new IllegalArgumentException("the number of peers must be 1 to " + MANY + ", not \"" + text + '"');
        }
        return Integer.parseInt(text);
    }

    private static OverlayControl partition(String text) {
        if (text.endsWith("%") && Victims.parse(text) instanceof Victims.Share share) {
            return new Split(share.share());
        }
        return new Partition(((Control.Partition) ControlText.parse("partition " + text)).parts());
    }
}
