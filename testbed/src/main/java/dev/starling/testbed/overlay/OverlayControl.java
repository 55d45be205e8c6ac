package dev.starling.testbed.overlay;

import dev.starling.testbed.live.Control;
import dev.starling.testbed.live.ControlText;
import java.util.List;

/** What can be asked of an overlay that is up, as a line: typed, pressed on its page, or written in a scenario. */
public sealed interface OverlayControl {
    /** The lines, with what they do. */
    List<String> FORMS = List.of(
            "kill WHOM        server, root, a share such as 30%, or a peer's number",
            "join [N]         one more peer, or N",
            "partition PARTS  halves as 50%, or parts as 0-4 | 5-9; gossipsub and kademlia",
            "heal             ends the partition",
            "hostile N        N peers that hide what all look for, or pass nothing on; kademlia and gossipsub",
            "overlay NAME     as many peers begin anew with another overlay");

    /** As many as a network of this size has reason to fear. */
    int MANY = 100;

    /** {@code kill WHOM} */
    record Kill(Victims victims) implements OverlayControl {}

    /** {@code join [N]} */
    record Join(int count) implements OverlayControl {}

    /** {@code partition 0-4 | 5-9} */
    record Partition(List<List<Integer>> parts) implements OverlayControl {}

    /** {@code partition 50%}: so many of the peers, drawn by the job's seed, are cut off from the others. */
    record Split(double share) implements OverlayControl {}

    /** {@code heal} */
    record Heal() implements OverlayControl {}

    /** {@code hostile N} */
    record Hostile(int count) implements OverlayControl {}

    /** {@code overlay NAME}: as many peers as there are begin anew with it. */
    record Become(OverlayKind kind) implements OverlayControl {}

    /**
     * Reads a line.
     *
     * @throws IllegalArgumentException that says what was expected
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
                    throw new IllegalArgumentException("heal stands alone: it ends the partition");
                }
                yield new Heal();
            }
            case "hostile" -> new Hostile(count(rest));
            case "overlay" -> new Become(OverlayKind.parse(rest));
            default ->
                throw new IllegalArgumentException("there is no \"" + line.strip()
                        + "\"; there are: kill WHOM, join [N], partition PARTS, heal, hostile N, overlay NAME");
        };
    }

    private static int count(String text) {
        if (!text.matches("\\d{1,3}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > MANY) {
            throw new IllegalArgumentException("how many? Say 1 to " + MANY + ", not \"" + text + '"');
        }
        return Integer.parseInt(text);
    }

    private static OverlayControl partition(String text) {
        if (text.endsWith("%") && Victims.parse(text) instanceof Victims.Share share) {
            return new Split(share.share());
        }
        if (ControlText.parse("partition " + text) instanceof Control.Partition listed) {
            return new Partition(listed.parts());
        }
        throw new IllegalArgumentException("which parts? Say 50%, or 0-4 | 5-9");
    }
}
