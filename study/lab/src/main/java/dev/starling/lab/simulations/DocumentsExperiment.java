package dev.starling.lab.simulations;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.lab.experiment.Costs;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Steps;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Checks that a document converges when many peers edit it under packet loss, crashes and a partition, in virtual time.
 * At the end, all peers must have the same content, including every word that was written.
 *
 * <p>Each peer bootstraps from two others. Random peers then edit for a minute. The network splits into halves at
 * second 10; some peers crash at second 20 and restart at second 40. Every second, the experiment checks that peers
 * with the same set of changes have the same content, and counts the {@code contradictions}.
 * {@code equal} is the number of peers that end with the most common content, and {@code missing} the number of written
 * words that this content lacks.
 */
public final class DocumentsExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Test whether a shared document converges despite crashes and a partition.",
            """
            Random peers edit for one minute. The network splits in two after 10 s, and crashed peers restart after 40 s. \
            Prints how many peers end with the same content (equal), the words that it lacks (missing), and the time from \
            the last edit until all agree (togetherSeconds). The exit code is 1 if the copies differ or a word is missing.
            """,
            List.of("--peers 1000 --edits 1000 --loss 0.01 --seed 1"),
            """
            peers = Peers
            equal = Peers with the same content
            edits = Edits
            editors = Peers that edited
            missing = Missing words
            contradictions = Contradictions
            crashed = Peers that crashed
            togetherSeconds = Time from the last edit until all agree, s
            documentBytes = Stored size, bytes
            events = Simulator events
            cpuSeconds = CPU time, s
            """);

    private static final Duration MEETING = Duration.ofSeconds(15);
    private static final int SECONDS = 60;
    private static final int APART_FROM = 10;
    private static final int CRASH = 20;
    private static final int RETURN = 40;
    private static final int TOGETHER_MAX = 300;
    private static final String NAME = "plan";

    private final int size = parameters.peers(50, 2, 100_000);
    private final int edits = parameters
            .integer("--edits", 200)
            .between(1, 100_000)
            .help("Total number of edits that random peers make to the document.");
    private final double loss = parameters.loss(0.01, 0.3);
    private final double crashingShare =
            parameters.share("--crashing", 0.1).atMost(0.9).help("Fraction of the peers that crash and restart.");
    private final Duration partition = parameters
            .duration("--apart", "20s")
            .atMost(SECONDS - APART_FROM)
            .help("Simulated time for which the network is split in two.");

    public DocumentsExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public int defaultRuns() {
        return 3;
    }

    @Override
    public boolean isCorrect(Outcome outcome) {
        return outcome.number("equal") == size
                && outcome.number("missing") == 0
                && outcome.number("contradictions") == 0;
    }

    @Override
    public Outcome run(long seed) {
        return run(seed, Steps.NONE);
    }

    @Override
    public Outcome run(long seed, Steps progress) {
        Costs costs = new Costs();
        try (SimulatedWorld world = SimulatedWorld.seeded(seed).loss(loss)) {
            Run run = new Run(seed, world);
            run.open(progress);
            int crashed = run.edit(progress);
            int seconds = run.awaitConvergence(progress);
            return run.outcome(seed, crashed, seconds).withTrace(world).withCpu(costs);
        }
    }

    private final class Run {
        private final SimulatedWorld world;
        private final SplittableRandom random;
        private final List<Peer> peers = new ArrayList<>();
        private final List<OpenDocument> documents = new ArrayList<>();
        private final Map<Integer, StoppedPeer> absent = new HashMap<>();
        private final List<Integer> turns = new ArrayList<>();
        private final Set<Integer> editors = new HashSet<>();
        private int written;
        private int contradictions;

        Run(long seed, SimulatedWorld world) {
            this.world = world;
            random = new SplittableRandom(seed);
        }

        private void open(Steps progress) {
            for (int i = 0; i < size; i++) {
                List<Peer> known =
                        i == 0 ? List.of() : List.of(peers.get(random.nextInt(i)), peers.get(random.nextInt(i)));
                MemoryStore store = new MemoryStore();
                Peer peer = world.peer(options -> {
                    options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").store(store);
                    known.forEach(other ->
                            options.bootstrap(other.addresses().getFirst().toString()));
                });
                peers.add(peer);
                documents.add(Documents.on(peer).open(NAME, NAME));
                progress.at("opening documents", i + 1, size);
            }
            world.run(MEETING);
        }

        private int edit(Steps progress) {
            int crashed = 0;
            for (int second = 0; second < SECONDS; second++) {
                if (second == APART_FROM && partition.toSeconds() > 0) {
                    world.partition(List.of(peers.subList(0, peers.size() / 2)));
                }
                if (second == APART_FROM + partition.toSeconds()) {
                    world.heal();
                }
                if (second == CRASH) {
                    crashed = crash();
                }
                if (second == RETURN) {
                    restartCrashed();
                }
                int until = edits * (second + 1) / SECONDS;
                int now = until - written;
                for (int i = 0; i < now; i++) {
                    write();
                    world.run(Duration.ofSeconds(1).dividedBy(now));
                }
                if (now == 0) {
                    world.run(Duration.ofSeconds(1));
                }
                watch();
                progress.at("editing", second + 1, SECONDS);
            }
            world.heal();
            return crashed;
        }

        private int crash() {
            int crashing = (int) Math.round(crashingShare * peers.size());
            while (absent.size() < crashing) {
                int one = random.nextInt(peers.size());
                if (!absent.containsKey(one)) {
                    absent.put(one, world.crash(peers.get(one)));
                }
            }
            return crashing;
        }

        /** Restarts the crashed peers from their stores, which may hold edits that no other peer has. */
        private void restartCrashed() {
            absent.forEach((number, one) -> {
                Peer peer = world.restart(one);
                peers.set(number, peer);
                documents.set(number, Documents.on(peer).open(NAME, NAME));
            });
            absent.clear();
        }

        /** Returns the next editor. The order is random, and every online peer has a turn before any has a second. */
        private int nextEditor() {
            if (absent.keySet().containsAll(turns)) {
                List<Integer> all =
                        new ArrayList<>(IntStream.range(0, peers.size()).boxed().toList());
                Collections.shuffle(all, random);
                turns.addAll(all);
            }
            Integer one = turns.stream()
                    .filter(any -> !absent.containsKey(any))
                    .findFirst()
                    .orElseThrow();
            turns.remove(/* element */ one);
            return one;
        }

        private void write() {
            int one = nextEditor();
            editors.add(one);
            String word = "w" + written++ + " ";
            documents.get(one).edit(document -> {
                int length = document.text("words").length();
                // Insert at a word boundary, so that concurrent edits do not split words.
                int at = document.text("words").toString().indexOf(' ', length == 0 ? 0 : random.nextInt(length)) + 1;
                document.text("words").insert(at, word);
                document.map("last").set("by " + random.nextInt(5), word);
                document.array("list").push(word);
                if (document.array("list").size() > 10) {
                    document.array("list").delete(random.nextInt(10), 1);
                }
            });
        }

        private record Seen(Bytes known, String content) {
            static Seen of(Document document) {
                return new Seen(
                        Bytes.wrap(CRDT.snapshot(document)),
                        document.text("words") + "\n"
                                + document.map("last").toMap().entrySet().stream()
                                        .sorted(Map.Entry.comparingByKey())
                                        .toList()
                                + "\n" + document.array("list").toList());
            }
        }

        private Map<Seen, Integer> seen() {
            Map<Seen, Integer> seen = new HashMap<>();
            for (int i = 0; i < documents.size(); i++) {
                if (!absent.containsKey(i)) {
                    seen.merge(documents.get(i).withLock(Seen::of), 1, Integer::sum);
                }
            }
            return seen;
        }

        private Map<Seen, Integer> watch() {
            Map<Seen, Integer> seen = seen();
            contradictions += seen.size()
                    - (int) seen.keySet().stream().map(Seen::known).distinct().count();
            return seen;
        }

        private int awaitConvergence(Steps progress) {
            int seconds = 0;
            for (int apart = watch().size(); apart > 1 && seconds < TOGETHER_MAX; apart = watch().size()) {
                world.run(Duration.ofSeconds(1));
                seconds++;
                progress.at("coming together", seconds, TOGETHER_MAX);
            }
            return seconds;
        }

        private Outcome outcome(long seed, int crashed, int seconds) {
            Map.Entry<Seen, Integer> most =
                    seen().entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
            List<String> words = List.of(
                    most.getKey().content().lines().findFirst().orElse("").split(" "));
            int missing = 0;
            for (int i = 0; i < written; i++) {
                missing += words.contains("w" + i) ? 0 : 1;
            }
            return new Outcome(seed)
                    .with("peers", size)
                    .with("equal", most.getValue())
                    .with("edits", written)
                    .with("editors", editors.size())
                    .with("missing", missing)
                    .with("contradictions", contradictions)
                    .with("crashed", crashed)
                    .with("togetherSeconds", seconds)
                    .with("documentBytes", documents.getFirst().withLock(Document::encodeState).length);
        }
    }
}
