package dev.starling.testbed.demo;

import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.gossip.GossipConfig.Mode;
import dev.starling.overlay.epidemic.gossip.GossipMessage;
import dev.starling.testbed.demo.DemoKind.Command;
import dev.starling.testbed.demo.GossipRun.Round;
import dev.starling.testbed.demo.HopNetwork.Arrival;
import dev.starling.testbed.demo.Scene.Tone;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Push gossip against pull gossip, round by round and on average. */
final class GossipDemo implements Demo {
    static final int PEERS = 32;
    static final List<Command> COMMANDS = List.of(
            new Command(
                    "start push|pull|push-pull",
                    "start (push|pull|push-pull)",
                    "Restarts the peers in this mode. Only peer 0 has the message."),
            new Command(
                    "spread PERCENT",
                    "spread [0-9]{1,3}%?",
                    "Runs rounds until this share of the peers has the message."),
            new Command("compare", "compare", "Averages 20 runs of each mode among 1,000 peers."));

    private static final int COMPARED_PEERS = 1000;
    private static final int COMPARED_RUNS = 20;

    /** The mean rounds for each half of the peers, and the mean messages per peer. */
    private record Means(Mode mode, double firstHalf, double secondHalf, double copies, double requests) {
        double rounds() {
            return firstHalf + secondHalf;
        }

        Scene.Row row() {
            return Scene.Row.of(
                    Tone.PLAIN,
                    label(mode),
                    rounded(firstHalf),
                    rounded(secondHalf),
                    rounded(copies),
                    rounded(requests));
        }
    }

    private final long seed;
    private Mode mode = Mode.PUSH;
    private GossipRun run;

    GossipDemo(long seed) {
        this.seed = seed;
        run = new GossipRun(seed, PEERS, mode);
    }

    @Override
    public Frame frame(String text) {
        return new Frame(run.nowMs(), text, List.of(), scene(List.of(), roundsTable()));
    }

    @Override
    public Outcome execute(List<String> words) {
        return switch (words.getFirst()) {
            case "start" -> start(words.get(1));
            case "spread" -> spread(Integer.parseInt(words.get(1).replace("%", "")));
            default -> compare();
        };
    }

    private Outcome start(String name) {
        mode = Mode.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
        run = new GossipRun(seed, PEERS, mode);
        String text = "The peers start with " + name + " gossip. Only peer 0 has the message.";
        return new Outcome(text, Map.of(), List.of(frame(text)));
    }

    private Outcome spread(int percent) {
        if (percent > 100) {
            throw new IllegalArgumentException("the share must be at most 100%, not " + percent + "%");
        }
        if (run.hasReached(percent)) {
            throw new IllegalArgumentException(
                    percent + "% of the peers have the message already; give a larger share, or run \"start push\"");
        }
        List<Frame> frames = new ArrayList<>();
        boolean atMostDoubled = true;
        while (!run.hasReached(percent)) {
            int before = run.informed();
            frames.add(round());
            atMostDoubled &= run.informed() <= 2 * before;
        }
        return new Outcome(
                run.informed() + " of " + PEERS + " peers have the message after round "
                        + run.rounds().size() + ".",
                Map.of(
                        "informed", run.informed(),
                        "rounds", run.rounds().size(),
                        "atMostDoubled", atMostDoubled,
                        "copies", run.total(Round::copies),
                        "duplicates", run.total(Round::duplicates),
                        "requests", run.total(Round::requests)),
                frames);
    }

    private Frame round() {
        List<Frame.Packet> packets = new ArrayList<>();
        List<Scene.Link> links = new ArrayList<>();
        for (Arrival<GossipMessage, EpidemicEvent> arrival : run.round()) {
            List<String> path = HopNetwork.ids(arrival.from(), arrival.to());
            if (arrival.message() instanceof GossipMessage.Pull) {
                links.add(new Scene.Link(path, Tone.PLAIN));
            } else {
                // A reply is drawn together with its request, as one round trip.
                boolean isReply = arrival.message() instanceof GossipMessage.Reply;
                packets.add(new Frame.Packet(
                        isReply ? HopNetwork.ids(arrival.to(), arrival.from(), arrival.to()) : path,
                        "",
                        /* dropped= */ false));
                links.add(new Scene.Link(path, arrival.events().isEmpty() ? Tone.FAILURE : Tone.SUCCESS));
            }
        }
        Round round = run.rounds().getLast();
        String text = "After round " + round.number() + ", the message is at " + round.informed() + " of " + PEERS
                + " peers. Copies: " + round.copies() + ". Duplicates: " + round.duplicates() + ". Requests: "
                + round.requests() + ".";
        return new Frame(run.nowMs(), text, packets, scene(links, roundsTable()));
    }

    private Outcome compare() {
        Means push = measure(Mode.PUSH);
        Means pull = measure(Mode.PULL);
        Means both = measure(Mode.PUSH_PULL);
        Scene.Table table = new Scene.Table(
                "Means of 20 runs among 1,000 peers",
                List.of("mode", "rounds, first half", "rounds, second half", "copies per peer", "requests per peer"),
                Stream.of(push, pull, both).map(Means::row).toList(),
                "");
        String text = "Mean rounds to reach 1,000 peers: push " + rounded(push.rounds()) + ", pull "
                + rounded(pull.rounds()) + ", push-pull " + rounded(both.rounds()) + ".";
        return new Outcome(
                text,
                Map.of(
                        "pushSecondHalf", rounded(push.secondHalf),
                        "pullSecondHalf", rounded(pull.secondHalf),
                        "pullEndsFaster", pull.secondHalf < push.secondHalf,
                        "fastest",
                                label(Collections.min(
                                                List.of(push, pull, both), Comparator.comparingDouble(Means::rounds))
                                        .mode)),
                List.of(new Frame(run.nowMs(), text, List.of(), scene(List.of(), table))));
    }

    private Means measure(Mode measured) {
        SplittableRandom seeds = new SplittableRandom(seed);
        double firstHalf = 0;
        double secondHalf = 0;
        double copies = 0;
        double requests = 0;
        for (int i = 0; i < COMPARED_RUNS; i++) {
            GossipRun sample = new GossipRun(seeds.nextLong(), COMPARED_PEERS, measured);
            firstHalf += sample.spreadTo(50);
            secondHalf += sample.spreadTo(100);
            copies += sample.total(Round::copies);
            requests += sample.total(Round::requests);
        }
        int peers = COMPARED_RUNS * COMPARED_PEERS;
        return new Means(
                measured, firstHalf / COMPARED_RUNS, secondHalf / COMPARED_RUNS, copies / peers, requests / peers);
    }

    private Scene.Table roundsTable() {
        return new Scene.Table(
                "The rounds of " + label(mode) + " gossip",
                List.of("round", "informed", "copies", "duplicates", "requests"),
                run.rounds().stream()
                        .map(round -> Scene.Row.of(
                                Tone.PLAIN,
                                round.number(),
                                round.informed(),
                                round.copies(),
                                round.duplicates(),
                                round.requests()))
                        .toList(),
                "No round has run.");
    }

    private Scene scene(List<Scene.Link> links, Scene.Table table) {
        List<Scene.Node> nodes = IntStream.range(0, PEERS)
                .mapToObj(peer -> Scene.Node.numbered(peer, "", run.isInformed(peer) ? Tone.ACTIVE : Tone.PLAIN))
                .toList();
        return new Scene(nodes, links, List.of(), List.of(table));
    }

    private static String label(Mode mode) {
        return mode.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static double rounded(double value) {
        return Math.round(value * 10) / 10.0;
    }
}
