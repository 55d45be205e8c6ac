package dev.starling.study.testbed;

import dev.starling.cli.frame.Audited;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Parser;
import dev.starling.cli.frame.Range;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayProtocol;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.overlay.OverlaySettings.GnutellaVersion;
import dev.starling.testbed.overlay.Victims;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Scenario.Cue;
import dev.starling.testbed.run.Setup;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The testbed's options for overlay runs. */
final class OverlayOptions {
    /** The testbed options that do not apply to overlays. */
    private static final List<String> OTHERS =
            List.of("--topology", "--transport", "--trace", "--otlp", "--zipkin", "--trace-rate");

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

    /** Returns whether {@code --overlay} is given, and refuses the options that do not go with that. */
    boolean isSelected(CliCommand command) {
        for (String option : overlay == null ? OWN : OTHERS) {
            if (command.given().contains(option)) {
                throw command.usage(option
                        + (overlay == null
                                ? " requires --overlay, such as --overlay gossip"
                                : " cannot be combined with --overlay; leave out one of them"));
            }
        }
        return overlay != null;
    }

    /** Validates the options, and returns the scenario of the selected overlay. Its end is at 0 rounds if the rounds have no limit. */
    Scenario scenario(CliCommand command, int peers, long seed, boolean simulated, boolean once, boolean interactive) {
        OverlayKind kind = Objects.requireNonNull(overlay);
        checkOverlay(command, kind, peers);
        int most = rounds(command, command.given(), /* simulated= */ !interactive, once);
        killAt(command, command.given(), most, once);
        List<Scenario.Step> steps = new ArrayList<>();
        if (kill != null) {
            steps.add(new Scenario.Step(Cue.afterRounds(killAt - 1), "kill " + kill));
        }
        if (once) {
            steps.add(new Scenario.Step(Cue.AT_ONCE, OverlayProtocol.COMPLETE_ROUND));
        }
        Setup setup = new Setup(new OverlayProtocol(kind, gnutella), peers, seed, simulated);
        return new Scenario(
                "", "", setup, Scenario.Mode.TEST, steps, Scenario.Goal.at(Cue.afterRounds(once ? 0 : most)));
    }

    private void checkOverlay(CliCommand command, OverlayKind kind, int peers) {
        if (kind != OverlayKind.GNUTELLA && command.given().contains("--gnutella")) {
            throw command.usage(
                    "--gnutella cannot be combined with --overlay " + kind + "; it applies only to --overlay gnutella");
        }
        if (peers < OverlaySettings.PEERS_MIN || peers > OverlaySettings.PEERS_MAX) {
            throw command.usage("--peers takes " + OverlaySettings.PEERS_MIN + " to " + OverlaySettings.PEERS_MAX
                    + " with --overlay, not " + peers);
        }
        if (kill != null) {
            checkVictims(command, kill, kind, peers);
        }
    }

    private static void checkVictims(CliCommand command, String kill, OverlayKind kind, int peers) {
        Victims victims;
        try {
            victims = Victims.parse(kill);
        } catch (IllegalArgumentException e) {
            throw command.usage("--kill " + e.getMessage());
        }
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
                if (peers - Math.round(v.share() * peers) < 2) {
                    throw command.usage("--kill " + kill + " leaves fewer than two of " + peers
                            + " peers; kill fewer, or raise --peers");
                }
            }
            case Victims.One v -> {
                if (v.peer() >= peers) {
                    throw command.usage(
                            "--kill " + kill + ": there is no such peer; the peers are numbered 0 to " + (peers - 1));
                }
            }
        }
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
    boolean checkValues(CliCommand command, int peers) {
        int most = rounds(command, command.given(), /* simulated= */ false, /* once= */ false);
        if (overlay == null) {
            return false;
        }
        checkOverlay(command, overlay, peers);
        killAt(command, command.given(), most, /* once= */ false);
        return true;
    }
}
