package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.live.PeersNetwork;
import dev.starling.testbed.observe.Deliveries;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Throttle;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The page's data about a network of peers. A client first receives the full state, then changes up to ten times per second. Updates are
 * built once for all clients and only while a client is connected, on a thread that never blocks the run.
 */
final class PeersPanel implements Panel {
    private static final Pattern PEER = Pattern.compile("/api/peer/([0-9]{1,6})");
    private static final Pattern TRACE = Pattern.compile("/api/trace/([A-Za-z0-9_-]{1,64})");
    private static final int HISTORY_MAX = 20_000;
    private static final int TRACES_MAX = 200;

    private final Run run;
    private final PeersNetwork peers;
    private final int runNumber;
    private final Thread thread;
    private final List<EventStream> readers = new ArrayList<>();
    private final PropagationTrees trees;
    private final JobSpans spans;
    /** The log's monitor guards this field. */
    private MessageSamples samples = new MessageSamples();

    private FeedJson.State lastSent;
    private volatile boolean closed;

    PeersPanel(Run run, PeersNetwork peers, int runNumber) {
        this.run = run;
        this.peers = peers;
        this.runNumber = runNumber;
        lastSent = state();
        run.log().follow(observation -> samples.add(observation));
        trees = new PropagationTrees(run.log());
        spans = new JobSpans(run.traces().store(), run.traces().beginningNs());
        thread = Thread.ofVirtual().name("page feed").start(this::feed);
    }

    @Override
    public Optional<WebAnswer> read(WebRequest request) {
        Matcher peer = PEER.matcher(request.path());
        if (peer.matches()) {
            return Optional.of(TestbedRoutes.await(run.ask(() -> peer(Integer.parseInt(peer.group(1))))));
        }
        Matcher trace = TRACE.matcher(request.path());
        if (trace.matches()) {
            return Optional.of(trace(trace.group(1)));
        }
        byte[] json = switch (request.path()) {
            case "/api/overview" -> fullState();
            case "/api/history" ->
                HistoryJson.of(run.log(), request.numericParameter("from", 0, Long.MAX_VALUE, 0), (int)
                        request.numericParameter("most", 1, HISTORY_MAX, HISTORY_MAX));
            case "/api/snapshots" ->
                SourcesJson.snapshots(
                        peers.snapshots().stream().map(JobSnapshots::of).toList());
            case "/api/traces" ->
                SourcesJson.traces(traces(trees, spans, request.query().getOrDefault("search", "")), spans);
            default -> null;
        };
        return Optional.ofNullable(json).map(WebAnswer::json);
    }

    private WebAnswer peer(int number) {
        MainJob job = peers.job();
        if (!job.numbers().contains(number)) {
            return WebAnswer.error(404, "there is no peer " + number);
        }
        List<Integer> neighbours = peers.overview().links().stream()
                .filter(link -> link.low() == number || link.high() == number)
                .map(link -> link.low() == number ? link.high() : link.low())
                .toList();
        return WebAnswer.json(SourcesJson.peer(job.row(number), job.counters(number), neighbours));
    }

    private WebAnswer trace(String id) {
        return spans.spans(id)
                .or(() -> trees.spans(id))
                .map(found -> WebAnswer.json(SourcesJson.spans(id, found)))
                .orElseGet(() -> WebAnswer.error(404, "there is no trace " + id + " any more"));
    }

    /** Returns the recent publications, filled up with other traces. Pings are frequent and would otherwise crowd them out. */
    static List<TraceSource.Trace> traces(TraceSource messages, TraceSource others, String search) {
        List<TraceSource.Trace> all = new ArrayList<>(messages.traces(search, TRACES_MAX / 2));
        all.addAll(others.traces(search, TRACES_MAX - all.size()));
        all.sort((one, other) -> Long.compare(other.startNs(), one.startNs()));
        return all;
    }

    @Override
    public synchronized void join(EventStream reader) {
        // All clients share one baseline for changes, so first bring the existing clients up to date.
        if (!sendChanges()) {
            advance();
        }
        readers.add(reader);
        reader.send(FeedJson.fullState(run, peers.job(), lastSent));
        notifyAll();
    }

    /** Returns the full state for a single request. */
    byte[] fullState() {
        return FeedJson.fullState(run, peers.job(), state());
    }

    private FeedJson.State state() {
        ObservationLog log = run.log();
        Deliveries deliveries = peers.job().deliveries();
        long sinceNs = log.since(0, 1).observations().stream()
                .mapToLong(Observation::timeNs)
                .findFirst()
                .orElse(0);
        return new FeedJson.State(
                runNumber - 1,
                log.count(),
                sinceNs,
                peers.overview(),
                log.totals(),
                deliveries.latest(),
                deliveries.missing());
    }

    /** Makes the present the baseline for changes, and returns the samples since the previous one. */
    private MessageSamples advance() {
        synchronized (run.log()) {
            lastSent = state();
            MessageSamples taken = samples;
            samples = new MessageSamples();
            return taken;
        }
    }

    private void feed() {
        Throttle throttle = new Throttle();
        try {
            while (!closed) {
                long beganNs = System.nanoTime();
                if (sendChanges()) {
                    TimeUnit.NANOSECONDS.sleep(throttle.pauseNs(System.nanoTime() - beganNs));
                } else {
                    awaitReader();
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitReader() throws InterruptedException {
        while (readers.isEmpty() && !closed) {
            wait();
        }
    }

    /** Sends the changes to all clients, and returns false if there are no clients. */
    private synchronized boolean sendChanges() {
        readers.removeIf(EventStream::closed);
        if (readers.isEmpty()) {
            return false;
        }
        FeedJson.State before = lastSent;
        MessageSamples taken = advance();
        byte[] batch = FeedJson.changes(before, lastSent, taken, peers.job());
        readers.removeIf(reader -> !reader.send(batch));
        return true;
    }

    @Override
    public synchronized void close() {
        readers.clear();
        closed = true;
        thread.interrupt();
    }
}
