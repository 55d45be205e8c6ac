package dev.starling.lab.simulations;

import dev.starling.core.Bytes;
import dev.starling.filesharing.napster.NapsterClient;
import dev.starling.filesharing.napster.NapsterCodec;
import dev.starling.filesharing.napster.NapsterCommand;
import dev.starling.filesharing.napster.NapsterConfig;
import dev.starling.filesharing.napster.NapsterEvent;
import dev.starling.filesharing.napster.NapsterMessage;
import dev.starling.filesharing.napster.NapsterServer;
import dev.starling.internal.core.util.Statistics;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.search.SharedFiles;
import dev.starling.lab.search.UltrapeerTopology;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Measures a Napster server that may be killed, and whose clients search at Poisson-distributed times. The clients
 * first log in and share their files, at 90 % of the server's capacity. The outcome contains:
 *
 * <ul>
 *   <li>{@code success}, {@code successAfter}: the fraction of searches with a result before and after the server dies;
 *   <li>{@code waitMs}, {@code waitP50Ms}, {@code waitP99Ms}: the time from a search's arrival at the server until it
 *       is served; {@code predictedWaitMs}: the mean for an M/D/1 queue, s + ρs/(2(1 − ρ)), if the load ρ is below 1;
 *   <li>{@code latencyMs}: the duration of a search at the client;
 *   <li>{@code load}: the searches that arrive per service time; {@code queueMax}: the longest queue;
 *   <li>{@code refused}, {@code timedOut}: the fractions of searches that were rejected and that timed out;
 *   <li>{@code files}: the number of indexed files; {@code messages} and {@code bytes}: the search traffic in both
 *       directions.
 * </ul>
 */
public final class NapsterExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure searches at a central server that queues, refuses and may fail.",
            """
            Prints the fraction of successful searches before and after the server fails (success, successAfter), their mean \
            time at the server (waitMs), and its longest queue (queueMax).
            """,
            List.of("--rate 80 --service-rate 100 --kill-at 30"),
            """
            bytes = Bytes sent
            files = Files in the index
            latencyMs = Duration of a search, ms
            load = Server load
            messages = Messages sent
            predictedWaitMs = Predicted time at the server, ms
            queueMax = Longest queue
            refused = Share of searches refused
            searches = Searches
            success = Successful while the server runs
            successAfter = Successful after the server fails
            timedOut = Share of searches timed out
            waitMs = Average time at the server, ms
            waitP50Ms = Median time at the server, ms
            waitP99Ms = 99th percentile at the server, ms
            """);

    private static final int TICKS_A_SECOND = 1000;
    private static final int SETTLE_TICKS = 1000;
    private static final int TICKS_MAX = 1 << 30;

    private final int peers = parameters.peers(1000, 2, 1 << 20);
    private final double perSecond =
            parameters.number("--rate", 50).above(0).atMost(100_000).help("Total number of searches per second.");
    private final int seconds =
            parameters.integer("--seconds", 60).between(1, 36_000).help("Simulated seconds for which peers search.");
    private final int killAtSecond = parameters
            .integer("--kill-at", Integer.MAX_VALUE)
            .defaultMeans("never")
            .atLeast(0)
            .help("Simulated time, in seconds from the start, at which the server fails.");
    private final double serviceRate = parameters
            .number("--service-rate", 100)
            .between(0, 1_000_000)
            .help("Requests per second that the server can handle; 0 for unlimited.");
    private final int queueMax = parameters
            .integer("--queue", 100)
            .atLeast(1)
            .help("Maximum number of requests that wait at the server; it refuses further ones.");
    private final FileCatalog catalog = new FileCatalog(parameters);

    public NapsterExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    private NapsterConfig config() {
        Duration each = serviceRate == 0 ? Duration.ZERO : Duration.ofNanos(Math.round(1e9 / serviceRate));
        return NapsterConfig.DEFAULT.service(each, queueMax);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        SplittableRandom random = seeds.roles();
        SharedFiles shared = catalog.draw(random.split(), peers);
        Tally tally = new Tally(peers);
        NapsterServer server = new NapsterServer(
                config(), peer -> UltrapeerTopology.address(peer).ip());
        Crowd<NapsterMessage, NapsterCommand, NapsterEvent> crowd =
                new Crowd<>(seeds, peers + 1, Links.UNIT, p -> p == peers ? server : new NapsterClient(peers), tally);
        int begin = enter(crowd, shared);
        tally.begin();
        boolean killed = false;
        double at = 0;
        int searches = 0;
        while (true) {
            at += -Math.log1p(-random.nextDouble()) / perSecond;
            int atTick = begin + (int) (at * TICKS_A_SECOND);
            int killTick = begin + killAtSecond * TICKS_A_SECOND;
            if (!killed && Math.min(at, seconds) >= killAtSecond && killAtSecond < seconds) {
                crowd.runTo(killTick);
                crowd.kill(peers);
                tally.killed = true;
                killed = true;
            }
            if (at >= seconds) {
                break;
            }
            crowd.runTo(atTick);
            int asker = random.nextInt(peers);
            Bytes query = shared.query(random);
            tally.asks(asker);
            crowd.command(asker, new NapsterCommand.Find(query.text()));
            searches++;
        }
        crowd.run(TICKS_MAX);
        return tally.outcome(new Outcome(seed), searches, serviceRate == 0 ? 0 : 1000 / serviceRate, perSecond)
                .with("files", server.files())
                .with("refused", (double) tally.refused / searches);
    }

    /**
     * Lets all clients log in and share their files at a rate that the server can handle. Returns the tick at which
     * this is complete.
     */
    private int enter(Crowd<NapsterMessage, NapsterCommand, NapsterEvent> crowd, SharedFiles shared) {
        double pace = serviceRate == 0 ? 1e6 : 0.9 * serviceRate;
        long requests = 0;
        for (int peer = 0; peer < peers; peer++) {
            crowd.runTo((int) (requests++ / pace * TICKS_A_SECOND));
            crowd.command(
                    peer, new NapsterCommand.Enter(new NapsterMessage.Login("p" + peer, "x", 6699, "starling", 8)));
            for (String name : shared.names(peer)) {
                crowd.runTo((int) (requests++ / pace * TICKS_A_SECOND));
                crowd.command(
                        peer,
                        new NapsterCommand.Offer(new NapsterMessage.Tune(
                                name, "0".repeat(32), SharedFiles.FILE_BYTES, 128, 44_100, 210)));
            }
        }
        int end = crowd.tick() + SETTLE_TICKS;
        crowd.runTo(end);
        return end;
    }

    /** Counts searches and their results. */
    private static final class Tally implements CrowdWatch<NapsterMessage, NapsterEvent> {
        /** For each peer, whether its last search started after the server died. */
        private final boolean[] askedAfter;

        private boolean killed;
        private long before;
        private long after;
        private long goodBefore;
        private long goodAfter;
        private long refused;
        private long timedOut;
        private long messages;
        private long bytes;
        private int queueMax;
        private double latency;
        private long answered;
        private double[] waits = new double[1024];
        private int served;

        Tally(int peers) {
            askedAfter = new boolean[peers];
        }

        void begin() {
            messages = 0;
            bytes = 0;
            queueMax = 0;
            served = 0;
        }

        void asks(int peer) {
            askedAfter[peer] = killed;
            if (killed) {
                after++;
            } else {
                before++;
            }
        }

        @Override
        public void sent(int from, int to, NapsterMessage message) {
            messages++;
            bytes += NapsterCodec.encode(message).length();
        }

        @Override
        public void event(int peer, int tick, NapsterEvent event) {
            switch (event) {
                case NapsterEvent.Found e -> {
                    answered++;
                    latency += e.tookNs() / 1e6;
                    if (!e.results().isEmpty() && askedAfter[peer]) {
                        goodAfter++;
                    } else if (!e.results().isEmpty()) {
                        goodBefore++;
                    }
                }
                case NapsterEvent.Failed e -> {
                    if (e.reason().equals(NapsterServer.BUSY)) {
                        refused++;
                    } else {
                        timedOut++;
                    }
                }
                case NapsterEvent.Served e -> {
                    queueMax = Math.max(queueMax, e.queued());
                    if (served == waits.length) {
                        waits = Arrays.copyOf(waits, 2 * served);
                    }
                    waits[served++] = e.waitedNs() / 1e6;
                }
                case NapsterEvent.LoggedIn e -> {}
                case NapsterEvent.Accepted e -> {}
                case NapsterEvent.Wanted e -> {}
            }
        }

        Outcome outcome(Outcome outcome, int searches, double serviceMs, double perSecond) {
            double[] sorted = Arrays.copyOf(waits, served);
            Arrays.sort(sorted);
            double load = perSecond * serviceMs / 1000;
            return outcome.with("searches", searches)
                    .with("success", before == 0 ? Double.NaN : (double) goodBefore / before)
                    .with("successAfter", after == 0 ? Double.NaN : (double) goodAfter / after)
                    .with("load", load)
                    .with("waitMs", Arrays.stream(sorted).average().orElse(serviceMs > 0 ? Double.NaN : 0))
                    .with("predictedWaitMs", load < 1 ? serviceMs + load * serviceMs / (2 * (1 - load)) : Double.NaN)
                    .with("waitP50Ms", Statistics.percentile(sorted, 50))
                    .with("waitP99Ms", Statistics.percentile(sorted, 99))
                    .with("latencyMs", latency / answered)
                    .with("queueMax", queueMax)
                    .with("timedOut", (double) timedOut / searches)
                    .with("messages", (double) messages)
                    .with("bytes", (double) bytes);
        }
    }
}
