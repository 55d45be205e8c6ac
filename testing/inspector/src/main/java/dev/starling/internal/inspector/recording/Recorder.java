package dev.starling.internal.inspector.recording;

import dev.starling.internal.groups.SrpObserver;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.inspector.recording.Entry.Note;
import dev.starling.internal.inspector.recording.Entry.Span;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Records a run. This class is thread-safe: its monitor guards the whole package, and nothing blocks while holding it. */
public final class Recorder {
    private static final int FAILURE_CHARACTERS_MAX = 100_000;

    final Recording recording;
    final Publications publications;
    final StreamMatcher matcher = new StreamMatcher();
    final Map<PeerObservers, PeerRecorder> peers = new LinkedHashMap<>();
    /** The span that each running stream handler serves. */
    final Map<Thread, Span> handlers = new HashMap<>();

    private final long startNs;
    private long closedNs = Entry.OPEN;
    private String title = "";
    private @Nullable Note failure;

    /** @param clock returns the nanoseconds since the world started, on any thread and without side effects */
    public Recorder(LongSupplier clock, boolean simulated) {
        recording = new Recording(clock, simulated);
        publications = new Publications(recording);
        startNs = recording.nowNs();
    }

    /** Observes a peer. Without a name, it keeps the name of its identity, or else gets its label. */
    public synchronized void add(@Nullable String name, Peer peer) {
        PeerObservers observers = InternalPeer.of(peer).observers();
        if (closedNs != Entry.OPEN) {
            return;
        }
        Lane lane = recording.lanes.observe(peer, name);
        if (observers.isClosed() || peers.containsKey(observers)) {
            return;
        }
        PeerRecorder recorder = new PeerRecorder(this, observers, lane);
        peers.put(observers, recorder);
        observers.add(recorder);
        observers.ofFeature(SrpObserver.class).add(recorder);
        recording.lifecycle.add(recording.note(lane, "up", "started", null));
        for (Connection connection : peer.connections()) {
            if (connection.isOpen()) {
                recorder.connected(connection, connection.remote(), true);
            }
        }
    }

    @Nullable
    Span servedSpan() {
        return handlers.get(Thread.currentThread());
    }

    public synchronized void log(@Nullable String name, String text) {
        recording.log.add(recording.note(name == null ? null : recording.lanes.named(name), "log", text, servedSpan()));
    }

    public synchronized void fault(String text, List<String> names, Duration start, Duration duration) {
        // This conversion saturates, so a fault may last forever.
        recording.faults.add(new Entry.Fault(
                TimeUnit.NANOSECONDS.convert(start),
                TimeUnit.NANOSECONDS.convert(duration),
                names.stream().map(recording.lanes::named).toList(),
                Texts.line(text)));
    }

    public synchronized void failure(String text) {
        if (failure == null) {
            failure = new Note(recording.nowNs(), null, "failure", Texts.truncate(text, FAILURE_CHARACTERS_MAX), 0);
        } else {
            recording.log.add(recording.note(null, "failure", text, null));
        }
    }

    public synchronized void title(String text) {
        title = Texts.line(text);
    }

    /** Returns the recording as JSON. The peers wait only while it is copied, not while it is encoded. */
    public String json() {
        return snapshot().json();
    }

    private synchronized Snapshot snapshot() {
        Snapshot snapshot = new Snapshot(recording.lanes.observed());
        snapshot.put("title", title);
        snapshot.put("simulated", recording.simulated);
        snapshot.put("startNs", startNs);
        snapshot.put("nowNs", closedNs == Entry.OPEN ? recording.nowNs() : closedNs);
        snapshot.add("failure", failure == null ? List.of() : List.of(failure));
        for (History history : recording.histories()) {
            snapshot.add(history.table, history.retained());
            snapshot.dropped("older " + history.description, history.oldest());
        }
        snapshot.dropped(
                "writes to streams that were open before their peer was registered", recording.unattributedWrites);
        peers.values().forEach(peer -> snapshot.add("links", peer.openLinks()));
        return snapshot;
    }

    /** Detaches from all peers. */
    public synchronized void close() {
        if (closedNs == Entry.OPEN) {
            closedNs = recording.nowNs();
            peers.forEach(PeerObservers::remove);
            handlers.clear();
        }
    }
}
