package dev.starling.inspector;

import dev.starling.internal.inspector.page.LivePage;
import dev.starling.internal.inspector.page.SingleFilePage;
import dev.starling.internal.inspector.recording.Recorder;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Records what the peers of one world do, and shows it on a web page: their connections, streams, topic and group
 * messages and warnings, together with the application's log lines and faults.
 *
 * <p>Observation is passive. Nothing is added on the wire, and a simulated run has the same trace hash with and without
 * an inspector. The recording is bounded; the oldest entries are dropped first, and the page reports how many. In a
 * simulation it includes the first bytes of each message. The payloads of real peers are never recorded.
 *
 * <p>This class is thread-safe. Only {@link #write}, {@link #serve} and {@link #close} block, and no method lets virtual
 * time pass.
 *
 * <p>The page has these limits:
 *
 * <ul>
 *   <li>An arrow ends when the data reaches the remote peer, which may be before the application reads it. Writes within 1 ms form one
 *       arrow.
 *   <li>Traffic with a peer that is not registered, or is in another process, has dotted vertical arrows, because only one end is observed.
 *   <li>A trace follows the handler's own thread. Work that it passes to another task, and work that a subscriber starts, begins a new
 *       trace.
 *   <li>A topic or group message has one arrow for each peer that it reaches, from the time at which the sending neighbour got it.
 *       Duplicates and lost copies are not shown. A group is labelled with the start of its id.
 *   <li>Datagrams, group queries, plain data channels and connections outside libp2p, such as BitTorrent's, are not shown.
 *   <li>The recording retains the latest 30,000 messages and 30,000 spans of the application, 10,000 of each for background protocols, and
 *       10,000 log lines. The page states what was dropped. The first 32 unregistered peers get a lane each, and the others share one.
 * </ul>
 */
public final class Inspector implements AutoCloseable {
    private final Recorder recorder;
    private final Lock serverLock = new ReentrantLock();
    private @Nullable LivePage server;
    private boolean closed;

    private Inspector(Recorder recorder) {
        this.recorder = recorder;
    }

    /**
     * Starts recording. In a {@code SimulatedWorld}, all present and later peers are observed, and this method must be called
     * from a thread that may use that world. In other worlds, register each peer with {@link #add}.
     */
    public static Inspector of(World world) {
        Objects.requireNonNull(world, "world");
        if (world instanceof SimulatedWorld simulated) {
            Recorder recorder = new Recorder(SimulatorAccess.simulator(simulated)::nowNs, true);
            simulated.onPeer(peer -> recorder.add(null, peer));
            return new Inspector(recorder);
        }
        return new Inspector(new Recorder(() -> world.elapsed().toNanos(), false));
    }

    /**
     * Observes a peer of this world under a name, or renames one that is already observed. Peers with the same name or the same
     * identity share a lane, so a restarted peer continues its own. Streams that are already open are not shown.
     *
     * @throws IllegalArgumentException if the name is blank, or the peer was not opened by a world
     */
    public void add(String name, Peer peer) {
        if (name.isBlank()) {
            throw new IllegalArgumentException("the name of a peer must not be blank; use one such as \"alice\"");
        }
        recorder.add(name, Objects.requireNonNull(peer, "peer"));
    }

    /**
     * Records a log line at the current time. A line that a stream handler logs also appears in the trace of its stream.
     *
     * @param name the name of a peer, which need not be registered yet, or null for the run as a whole
     */
    public void log(@Nullable String name, String text) {
        recorder.log(name, Objects.requireNonNull(text, "text"));
    }

    /**
     * Shows a past, present or future fault on the page. This does not inject it.
     *
     * @param names the names of the affected peers, or an empty list for the whole network
     * @param start the time as in {@link World#elapsed()}
     * @param duration zero for an instantaneous fault
     * @throws IllegalArgumentException if the start or the duration is negative
     */
    public void fault(String text, List<String> names, Duration start, Duration duration) {
        if (start.isNegative() || duration.isNegative()) {
            throw new IllegalArgumentException("the start and the duration of a fault must not be negative, but are "
                    + start + " and " + duration);
        }
        recorder.fault(Objects.requireNonNull(text, "text"), List.copyOf(names), start, duration);
    }

    /**
     * Records that the run has failed at the current time. The page opens at the first failure, and shows later ones as log lines.
     *
     * @param text the description, whose first line is the headline
     */
    public void failure(String text) {
        recorder.failure(Objects.requireNonNull(text, "text"));
    }

    /** Sets the title of the page. */
    public void title(String title) {
        recorder.title(Objects.requireNonNull(title, "title"));
    }

    /**
     * Writes the run so far as one HTML file that needs no server and no network. Missing folders are created, and an existing
     * file is replaced. This also works after the world or this inspector has been closed.
     *
     * @throws UncheckedIOException if the file cannot be written
     */
    public void write(Path file) {
        try {
            Path folder = file.getParent();
            if (folder != null && !Files.isDirectory(folder)) {
                Files.createDirectories(folder);
            }
            Files.write(file, SingleFilePage.of(recorder.json()));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot write the inspector's page to " + file + " (" + e + "); choose a writable path", e);
        }
    }

    /**
     * Serves the live page on a free port of loopback until this inspector is closed.
     *
     * @return the URL, which contains the access token and is the same for every call
     * @throws UncheckedIOException if no port can be bound
     * @throws IllegalStateException if this inspector is closed
     */
    public URI serve() {
        serverLock.lock();
        try {
            if (closed) {
                throw new IllegalStateException("this inspector is closed; use write to save its recording");
            }
            if (server == null) {
                server = new LivePage(recorder::json);
            }
            return server.uri();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot serve the inspector's page on loopback (" + e + "); use write instead", e);
        } finally {
            serverLock.unlock();
        }
    }

    /** Stops observing the peers, which stay open, and stops the server. This method is idempotent. */
    @Override
    public void close() {
        recorder.close();
        serverLock.lock();
        try {
            if (!closed && server != null) {
                server.close();
            }
            closed = true;
        } finally {
            serverLock.unlock();
        }
    }
}
