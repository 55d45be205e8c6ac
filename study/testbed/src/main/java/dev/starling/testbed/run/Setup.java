package dev.starling.testbed.run;

import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The state from which a run starts. In the simulator, it determines the run together with the commands and their times.
 *
 * @param seed the random seed
 * @param links the initial conditions of the simulated network
 * @param traceRate the fraction of the operations that are traced; their traces travel on the streams
 */
public record Setup(Protocol protocol, int peers, long seed, boolean simulated, Links links, double traceRate) {
    /**
     * The conditions of a simulated network.
     *
     * @param nat the name of a NAT profile, or {@code none} for public addresses
     * @param bitsPerSecond the bandwidth of each uplink, or 0 for no limit
     */
    public record Links(Duration latencyMin, Duration latencyMax, double loss, String nat, long bitsPerSecond) {
        /** A latency of 20 to 120 ms, without loss or NATs. */
        public static final Links DEFAULT = new Links(Duration.ofMillis(20), Duration.ofMillis(120), 0, "none", 0);
    }

    /** The refusal of a run that this process has too little memory for. */
    public static final class HeapTooSmall extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        public HeapTooSmall(String message) {
            super(message);
        }
    }

    private static final int QUEUE_BYTES = 262_144;

    /** Creates a setup with the default links, which traces everything. */
    public Setup(Protocol protocol, int peers, long seed, boolean simulated) {
        this(protocol, peers, seed, simulated, Links.DEFAULT, 1);
    }

    public Setup withProtocol(Protocol other) {
        return new Setup(other, peers, seed, simulated, links, traceRate);
    }

    public Setup withSeed(long other) {
        return new Setup(protocol, peers, other, simulated, links, traceRate);
    }

    public Setup inSimulator() {
        return new Setup(protocol, peers, seed, /* simulated= */ true, links, traceRate);
    }

    /** Returns the options of {@code starling testbed} that all protocols have. */
    public String commonOptions() {
        return (simulated ? "--simulated " : "") + "--seed " + seed + " --peers " + peers;
    }

    /** Creates the world of a simulated run. */
    public SimulatedWorld simulatedWorld() {
        SimulatedWorld world = SimulatedWorld.seeded(seed)
                .latency(links.latencyMin, links.latencyMax)
                .loss(links.loss)
                .natProfile(links.nat);
        return links.bitsPerSecond == 0 ? world : world.bandwidth(links.bitsPerSecond, QUEUE_BYTES);
    }

    /**
     * Refuses a run that cannot work, before anything has started.
     *
     * @throws IllegalArgumentException with the reason, and with settings that can work
     */
    public void requireFeasible() {
        protocol.requireFeasible(this);
        if (simulated) {
            simulatedWorld().close();
        }
    }

    /** Returns whether the user can stop and speed up time. */
    public boolean hasTimeCommands() {
        return simulated && protocol.kind() != Protocol.Kind.DEMO;
    }

    /** Returns the commands that a run takes. */
    public List<Protocol.Form> forms() {
        return Stream.concat(protocol.forms().stream(), hasTimeCommands() ? Pace.FORMS.stream() : Stream.empty())
                .toList();
    }

    /** Returns a line of help for each command. */
    public List<String> helpLines() {
        return forms().stream()
                .map(form -> String.format("%-21s %s", form.syntax(), form.effect()))
                .toList();
    }

    /**
     * Returns the standard spelling of a command to the protocol or to the clock.
     *
     * @throws IllegalArgumentException if it is invalid, with a message that names the expected form
     */
    public String normalize(String line) {
        return protocol.kind() != Protocol.Kind.DEMO && Pace.concerns(line)
                ? Pace.normalize(line)
                : protocol.normalize(line);
    }
}
