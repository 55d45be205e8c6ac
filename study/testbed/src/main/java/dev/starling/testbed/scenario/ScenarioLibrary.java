package dev.starling.testbed.scenario;

import dev.starling.testbed.run.Scenario;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The scenarios that are bundled with Starling. */
public final class ScenarioLibrary {
    /** The names, in the order in which they are listed. */
    public static final List<String> NAMES = List.of(
            "ring",
            "split-brain",
            "offline-half",
            "flash-crowd",
            "rolling-restart",
            "lossy-mobile",
            "nat-mix",
            "slow-peer",
            "thin-links",
            "targeted",
            "one-bad-link",
            "reshaped",
            "lesson-spreading",
            "lesson-halves",
            "lesson-loss",
            "lesson-seeds",
            "lesson-snapshot",
            "kademlia-churn",
            "kademlia-partition",
            "kademlia-eclipse",
            "gossipsub-churn",
            "gossipsub-partition",
            "gossipsub-eclipse",
            "lesson-server",
            "lesson-gnutella",
            "lesson-gossip",
            "lesson-tree",
            "lesson-nat",
            "lesson-kademlia",
            "lesson-offline",
            "lesson-space");

    private static final Map<String, String> TITLES = Map.ofEntries(
            Map.entry("lesson-spreading", "How a message spreads"),
            Map.entry("lesson-halves", "Network partition"),
            Map.entry("lesson-loss", "Packet loss and repair"),
            Map.entry("lesson-seeds", "Bootstrap nodes"),
            Map.entry("lesson-snapshot", "Distributed snapshots"),
            Map.entry("lesson-server", "A central server"),
            Map.entry("lesson-gnutella", "Gnutella"),
            Map.entry("lesson-gossip", "Push and pull gossip"),
            Map.entry("lesson-tree", "Spanning trees"),
            Map.entry("lesson-nat", "NAT traversal"),
            Map.entry("lesson-kademlia", "Kademlia"),
            Map.entry("lesson-offline", "Offline delivery"),
            Map.entry("lesson-space", "Removing a member of a space"));

    private ScenarioLibrary() {}

    /** Returns the title of a bundled lesson. Any other scenario is shown under its name. */
    public static String title(String name) {
        return TITLES.getOrDefault(name, name);
    }

    /** Returns all bundled scenarios. */
    public static List<Scenario> all() {
        return NAMES.stream().flatMap(name -> named(name).stream()).toList();
    }

    /** Returns a bundled scenario. */
    public static Optional<Scenario> named(String name) {
        if (!NAMES.contains(name)) {
            return Optional.empty();
        }
        try (InputStream in = ScenarioLibrary.class.getResourceAsStream(name + ".yaml")) {
            if (in == null) {
                throw new IllegalStateException("the scenario " + name + " is not in the jar");
            }
            return Optional.of(ScenarioFile.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new IllegalStateException("cannot read the scenario " + name + " from the jar", e);
        }
    }
}
