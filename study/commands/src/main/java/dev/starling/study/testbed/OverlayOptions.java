package dev.starling.study.testbed;

import dev.starling.cli.frame.Audited;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Parser;
import dev.starling.cli.frame.Range;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.overlay.OverlaySettings.GnutellaVersion;
import dev.starling.testbed.overlay.Victims;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The testbed's options for overlay runs. */
final class OverlayOptions {
    /** The testbed options that do not apply to overlays. */
    private static final List<String> OTHERS =
            List.of("--topology", "--transport", "--record", "--trace", "--otlp", "--zipkin", "--trace-rate");

    private static final List<String> OWN = List.of("--kill", "--kill-at", "--rounds", "--gnutella");
    private static final int ROUNDS_MAX = 1_000_000;
    private static final int KILL_AT = 5;
    private static final int SIMULATED_ROUNDS = 15;

    @Option(
            names = "--overlay",
            paramLabel = "NAME",
            converter = KindConverter.class,
            description =
                    "Run an overlay network instead of the default test: gossip, plumtree, gossipsub, kademlia, gnutella"
                            + " or napster.")
    private @Nullable OverlayKind overlay;

    @Option(
            names = "--kill",
            paramLabel = "WHOM",
            description =
                    "With --overlay, which peers to stop during the run: server (Napster's central server), root (the publishing peer in gossip, plumtree and gossipsub), a percentage such as 30%%, or a peer's number.")
    private @Nullable String kill;

    @Option(
            names = "--kill-at",
            paramLabel = "ROUND",
            description = "With --kill, the round before which the peers are killed. Default: 5.")
    private int killAt = KILL_AT;

    @Range(min = 1, max = ROUNDS_MAX)
    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "With --overlay, the number of rounds, each of which spreads one message or runs one search. Default: no limit, but 15 if --simulated is given without --port.")
    private int rounds;

    @Option(
            names = "--gnutella",
            paramLabel = "VERSION",
            converter = VersionConverter.class,
            description =
                    "With --overlay gnutella: the protocol version, 0.4 (all peers are equal) or 0.6 (well-connected ultrapeers forward searches for the others)."
                            + " Default: 0.4.")
    private GnutellaVersion gnutella = GnutellaVersion.parse("0.4");

    OverlayOptions() {}

    static final class KindConverter implements Parser<OverlayKind>, Audited {
        @Override
        public OverlayKind read(String text) {
            return OverlayKind.parse(text);
        }
    }

    static final class VersionConverter implements Parser<GnutellaVersion>, Audited {
        @Override
        public GnutellaVersion read(String text) {
            return GnutellaVersion.parse(text);
        }
    }

    /**
     * A validated overlay run.
     *
     * @param killAt the round before which peers are killed; 1 with {@code once}
     * @param rounds the number of rounds, or 0 to run until stopped
     * @param page the web page's port, −1 for the default, or empty for no page
     */
    record Run(
            OverlaySettings settings,
            Optional<Victims> kill,
            int killAt,
            int rounds,
            boolean once,
            Optional<Integer> page) {
        boolean simulated() {
            return settings.listenHost().equals("0.0.0.0");
        }
    }

    /**
     * Validates the options and returns the run, or empty without {@code --overlay}.
     *
     * @param port the web page's port, −1 if it was not given, or empty for no page
     */
    Optional<Run> check(
            CliCommand command, int peers, long seed, boolean simulated, boolean once, Optional<Integer> port) {

        List<String> given = command.given();
        if (overlay == null) {
            for (String option : OWN) {
                if (given.contains(option)) {
                    throw command.usage(option + " requires --overlay, such as --overlay gossip");
                }
            }
            return Optional.empty();
        }
        for (String option : OTHERS) {
            if (given.contains(option)) {
                throw command.usage(option + " cannot be combined with --overlay; leave out one of them");
            }
        }
        OverlaySettings settings = settings(command, overlay, peers, seed);
        Optional<Victims> victims = victims(command, settings);
        // A simulated run ends almost at once, so it gets a page only with an explicit port.
        Optional<Integer> page = port.filter(number -> !once && (!simulated || number >= 0));
        int most = rounds(command, given, simulated && page.isEmpty(), once);
        killAt(command, given, most, once);
        return Optional.of(new Run(simulated ? settings.simulated() : settings, victims, killAt, most, once, page));
    }

    private OverlaySettings settings(CliCommand command, OverlayKind kind, int peers, long seed) {
        if (kind != OverlayKind.GNUTELLA && command.given().contains("--gnutella")) {
            throw command.usage(
                    "--gnutella cannot be combined with --overlay " + kind + "; it applies only to --overlay gnutella");
        }
        if (peers < OverlaySettings.PEERS_MIN || peers > OverlaySettings.PEERS_MAX) {
            throw command.usage("--peers takes " + OverlaySettings.PEERS_MIN + " to " + OverlaySettings.PEERS_MAX
                    + " with --overlay, not " + peers);
        }
        return OverlaySettings.of(kind, peers, seed).version(gnutella);
    }

    private Optional<Victims> victims(CliCommand command, OverlaySettings settings) {
        if (kill == null) {
            return Optional.empty();
        }
        Victims victims;
        try {
            victims = Victims.parse(kill);
        } catch (IllegalArgumentException e) {
            throw command.usage("--kill " + e.getMessage());
        }
        OverlayKind kind = settings.kind();
        switch (victims) {
            case Victims.Server v -> {
                if (kind != OverlayKind.NAPSTER) {
                    throw command.usage("--kill server cannot be combined with --overlay " + kind
                            + ", which has no server; kill a percentage such as 30%, or a peer's number");
                }
            }
            case Victims.Root v -> {
                if (kind.searches()) {
                    throw command.usage("--kill root cannot be combined with --overlay " + kind
                            + ", which has no root; kill a percentage such as 30%, or a peer's number");
                }
            }
            case Victims.Share v -> {
                if (settings.peers() - Math.round(v.share() * settings.peers()) < 2) {
                    throw command.usage("--kill " + kill + " leaves fewer than two of " + settings.peers()
                            + " peers; kill fewer, or raise --peers");
                }
            }
            case Victims.One v -> {
                if (v.peer() >= settings.peers()) {
                    throw command.usage("--kill " + kill + ": there is no such peer; the peers are numbered 0 to "
                            + (settings.peers() - 1));
                }
            }
        }
        return Optional.of(victims);
    }

    private int rounds(CliCommand command, List<String> given, boolean simulated, boolean once) {
        if (!given.contains("--rounds")) {
            return once ? 1 : simulated ? SIMULATED_ROUNDS : 0;
        }
        if (once) {
            throw command.usage("--rounds cannot be combined with --once, which runs a single round; leave out one");
        }
        return rounds;
    }

    private void killAt(CliCommand command, List<String> given, int most, boolean once) {
        if (given.contains("--kill-at") && (once || kill == null)) {
            throw command.usage("--kill-at " + (once ? "cannot be combined with --once" : "requires --kill"));
        }
        if (once) {
            killAt = 1;
        } else if (kill != null && (killAt < 1 || (most > 0 && killAt > most))) {
            throw command.usage("--kill-at takes 1 to " + (most > 0 ? most : ROUNDS_MAX) + ", not " + killAt);
        }
    }

    /** Validates the values that are given, and returns whether they select an overlay. */
    boolean checkValues(CliCommand command, int peers, long seed) {
        int most = rounds(command, command.given(), /* simulated= */ false, /* once= */ false);
        if (overlay == null) {
            return false;
        }
        victims(command, settings(command, overlay, peers, seed));
        killAt(command, command.given(), most, /* once= */ false);
        return true;
    }
}
