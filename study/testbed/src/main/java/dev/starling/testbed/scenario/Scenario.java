package dev.starling.testbed.scenario;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.Control;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * A scenario: the peers, links, timed events and checks of a run. {@link ScenarioFile} reads one from YAML.
 *
 * @param name a short name for lists
 * @param about a one-sentence description
 * @param simulated whether it requires virtual time; otherwise it runs in either world
 * @param patience the timeout of each step
 * @param whole whether the run fails, instead of continuing, if not all peers are ready and linked before the timeout
 * @param links the latency, loss and NATs of the simulated world
 * @param events the events, ordered by time
 * @param lasts the minimum duration from the start
 * @param checks the names and values of the {@link dev.starling.testbed.check.Checks} that must hold
 * @param lesson whether the web UI waits for the user before each event
 */
public record Scenario(
        String name,
        String about,
        boolean simulated,
        MainJob.Transport transport,
        int peers,
        Topology topology,
        long seed,
        Duration patience,
        boolean whole,
        Links links,
        List<Event> events,
        Duration lasts,
        SortedMap<String, String> checks,
        boolean lesson) {

    /**
     * The link conditions of the simulated world.
     *
     * @param nat the name of a NAT profile, or {@code none} for public addresses
     * @param bitsPerSecond the bandwidth of each uplink, or 0 for unlimited
     */
    public record Links(Duration latencyMin, Duration latencyMax, double loss, String nat, long bitsPerSecond) {
        /** A latency of 20 to 120 ms, without loss or NATs. */
        public static final Links DEFAULT = new Links(Duration.ofMillis(20), Duration.ofMillis(120), 0, "none", 0);
    }

    /**
     * A scripted event.
     *
     * @param at the time after the start
     * @param expect the expected fields of the result, as text; {@code ok = false} expects a refusal
     * @param say the caption shown before the event, or an empty string
     * @param see the explanation shown after the event, or an empty string
     * @param press the label of the button that triggers it; if empty, the command line is used
     * @param show the view of the web UI to switch to, one of {@link #VIEWS}; if empty, the view stays
     */
    public record Event(
            Duration at,
            Control control,
            Map<String, String> expect,
            String say,
            String see,
            String press,
            String show) {
        /** The views of the web UI. */
        public static final List<String> VIEWS = List.of("network", "spacetime", "traces", "snapshots", "charts");

        /** Checks the view. */
        public Event {
            if (!show.isEmpty() && !VIEWS.contains(show)) {
                throw new IllegalArgumentException("there is no view \"" + show + "\"; the views are " + VIEWS);
            }
        }
    }

    /** Checks the bounds. */
    public Scenario {
        events = List.copyOf(events);
        if (events.size() > 10_000) {
            throw new IllegalArgumentException("a scenario may have at most 10000 events, not " + events.size());
        }
        for (Event event : events) {
            if (event.control().simulatedOnly() && !simulated) {
                throw new IllegalArgumentException(
                        "loss, latency and time can be set in a simulated scenario only; set world: simulated");
            }
        }
    }

    /** Returns a copy with another seed. */
    public Scenario seed(long value) {
        return new Scenario(
                name, about, simulated, transport, peers, topology, value, patience, whole, links, events, lasts,
                checks, lesson);
    }

    /** Returns the settings for the job. */
    public MainJob.Settings settings(boolean inSimulation) {
        MainJob.Settings settings = new MainJob.Settings(
                transport, peers, topology, inSimulation ? "0.0.0.0" : "127.0.0.1", seed, patience);
        boolean snapshots = events.stream().anyMatch(event -> event.control() instanceof Control.Snapshot);
        return snapshots ? settings : settings.withoutBanks();
    }
}
