package dev.starling.testbed.demo;

import java.util.List;

/**
 * One event of a demonstration.
 *
 * @param timeMs the virtual time since the demonstration became ready, or since the event from which it counts
 * @param text a sentence that describes the event
 * @param packets the packets that travel; the page shows those of a {@link HopNetwork} together, and others one after another
 * @param scene the state after the event
 */
public record Frame(double timeMs, String text, List<Packet> packets, Scene scene) {
    /**
     * A packet.
     *
     * @param path the ids of the nodes that it passes
     * @param dropped whether it is dropped at the last of them
     */
    public record Packet(List<String> path, String label, boolean dropped) {}
}
