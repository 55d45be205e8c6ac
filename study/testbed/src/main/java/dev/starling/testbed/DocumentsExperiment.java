package dev.starling.testbed;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.simulator.MemoryStore;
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
 * with the same set of changes have the same content.
 */
public final class DocumentsExperiment {
    private static final Duration MEETING = Duration.ofSeconds(15);
    private static final int SECONDS = 60;
    private static final int APART_FROM = 10;
    private static final int CRASH = 20;
    private static final int RETURN = 40;
    private static final int TOGETHER_MAX = 300;
    private static final String NAME = "plan";

    /**
     * The settings of a run.
     *
     * @param edits the total number of edits, which the online peers make in turn
     * @param loss the packet loss rate
     * @param crashing the fraction of peers that crash
     * @param apartSeconds the duration of the partition
     */
    public record Settings(int peers, int edits, double loss, double crashing, int apartSeconds) {
        /** Validates the settings. */
        public Settings {
            if (peers < 2 || peers > 100_000) {
                throw new IllegalArgumentException("--peers takes 2 to 100000, not " + peers);
            }
            if (edits < 1 || edits > 100_000) {
                throw new IllegalArgumentException("--edits takes 1 to 100000, not " + edits);
            }
            if (loss > 0.3) {
                throw new IllegalArgumentException("--loss must be at most 0.3, not " + loss);
            }
            if (crashing > 0.9) {
                throw new IllegalArgumentException("--crashing must be at most 0.9, not " + crashing);
            }
            if (apartSeconds < 0 || apartSeconds > SECONDS - APART_FROM) {
                throw new IllegalArgumentException(
                        "--apart must be from 0 to " + (SECONDS - APART_FROM) + " seconds, not " + apartSeconds);
            }
        }
    }

    /**
     * The results of a run.
     *
     * @param equal the number of peers that end with the most common content
     * @param editors the number of peers that edited
     * @param missing the number of written words that the most common content lacks
     * @param contradictions how often peers with the same changes had different content, checked every second
     * @param togetherSeconds the time from the last edit to convergence
     * @param documentBytes the stored size of the document
     * @param events the number of events in the trace
     */
    public record Run(
            long seed,
            int peers,
            int equal,
            int edits,
            int editors,
            int missing,
            int contradictions,
            int crashed,
            int togetherSeconds,
            int documentBytes,
            long events,
            String traceHash,
            double cpuSeconds) {
        /** Returns whether all peers converged without lost words or contradictions. */
        public boolean isRight() {
            return equal == peers && missing == 0 && contradictions == 0;
        }
    }

    private final Settings settings;
    private final SimulatedWorld world;
    private final SplittableRandom random;
    private final List<Peer> peers = new ArrayList<>();
    private final List<OpenDocument> documents = new ArrayList<>();
    private final Map<Integer, StoppedPeer> absent = new HashMap<>();
    private final List<Integer> turns = new ArrayList<>();
    private final Set<Integer> editors = new HashSet<>();
    private int written;
    private int contradictions;

    private DocumentsExperiment(Settings settings, long seed, SimulatedWorld world) {
        this.settings = settings;
        this.world = world;
        random = new SplittableRandom(seed);
    }

    /** Executes one run. The same settings and seed give the same trace in every process. */
    public static Run run(Settings settings, long seed, Progress progress) {
        Duration before = cpu();
        try (SimulatedWorld world = SimulatedWorld.seeded(seed).loss(settings.loss())) {
            DocumentsExperiment experiment = new DocumentsExperiment(settings, seed, world);
            experiment.open(progress);
            int crashed = experiment.edit(progress);
            int seconds = experiment.awaitConvergence(progress);
            return experiment.result(seed, crashed, seconds, before);
        }
    }

    private void open(Progress progress) {
        for (int i = 0; i < settings.peers(); i++) {
            List<Peer> known = i == 0 ? List.of() : List.of(peers.get(random.nextInt(i)), peers.get(random.nextInt(i)));
            MemoryStore store = new MemoryStore();
            Peer peer = world.peer(options -> {
                options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").store(store);
                known.forEach(
                        other -> options.bootstrap(other.addresses().getFirst().toString()));
            });
            peers.add(peer);
            documents.add(Documents.on(peer).open(NAME, NAME));
            progress.at("opening documents", i + 1, settings.peers());
        }
        world.run(MEETING);
    }

    private int edit(Progress progress) {
        int crashed = 0;
        for (int second = 0; second < SECONDS; second++) {
            if (second == APART_FROM && settings.apartSeconds() > 0) {
                world.partition(List.of(peers.subList(0, peers.size() / 2)));
            }
            if (second == APART_FROM + settings.apartSeconds()) {
                world.heal();
            }
            if (second == CRASH) {
                crashed = crash();
            }
            if (second == RETURN) {
                restartCrashed();
            }
            int until = settings.edits() * (second + 1) / SECONDS;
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
        int crashing = (int) Math.round(settings.crashing() * peers.size());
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

    private int awaitConvergence(Progress progress) {
        int seconds = 0;
        for (int apart = watch().size(); apart > 1 && seconds < TOGETHER_MAX; apart = watch().size()) {
            world.run(Duration.ofSeconds(1));
            seconds++;
            progress.at("coming together", seconds, TOGETHER_MAX);
        }
        return seconds;
    }

    private Run result(long seed, int crashed, int seconds, Duration before) {
        Map.Entry<Seen, Integer> most =
                seen().entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
        List<String> words =
                List.of(most.getKey().content().lines().findFirst().orElse("").split(" "));
        int missing = 0;
        for (int i = 0; i < written; i++) {
            missing += words.contains("w" + i) ? 0 : 1;
        }
        return new Run(
                seed,
                peers.size(),
                most.getValue(),
                written,
                editors.size(),
                missing,
                contradictions,
                crashed,
                seconds,
                documents.getFirst().withLock(Document::encodeState).length,
                world.eventCount(),
                world.traceHash(),
                cpu().minus(before).toMillis() / 1000.0);
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
