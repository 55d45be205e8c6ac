package dev.starling.documents;

import dev.starling.config.RoomConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.document.Document;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Callbacks;
import dev.starling.internal.documents.rooms.RoomInput;
import dev.starling.internal.documents.rooms.RoomMachine;
import dev.starling.internal.documents.rooms.RoomOutput;
import dev.starling.internal.documents.wire.Json;
import dev.starling.internal.documents.wire.Values;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The ephemeral state of a document's users, such as their names, colours and cursors. It is the awareness of Yjs,
 * extended across peers, and it is never stored. A browser's state is removed when its connection ends, and a peer's
 * state within seconds after the peer has gone, or within 40 seconds if it vanishes while it is idle. This class is thread-safe, and its methods block only on the document's
 * lock.
 */
public final class Presence {
    private final RoomMachine room;
    private final RoomConfig config;
    /** The document's lock. */
    private final Object lock;

    private final ProtocolHost host;
    /** Publishes a message to the other peers, and runs the callback when it has been sent. */
    private final BiConsumer<Bytes, Runnable> publish;
    /** Sends ephemeral updates to a neighbour. */
    private final BiConsumer<PeerId, Bytes> sendEphemeral;

    /**
     * The interval for batching updates. A screen cannot show more, and a browser's cost per message exceeds its cost
     * per update.
     */
    private static final long BATCH_NS = 8_000_000;

    private final Inbox<RoomInput> soon;
    private final LinkLoop.Timer resting;
    private final LinkLoop.Timer holding;
    private final Inbox<Boolean> changes;
    private final List<Runnable> observers = new CopyOnWriteArrayList<>();
    private final Map<Long, Browser> browsers = new HashMap<>();
    /** The number of inputs that wait for the lock. The last of them flushes the pending changes. */
    private final AtomicInteger waiting = new AtomicInteger();

    /** The id of the browser whose message is being handled, or 0. */
    private long currentVisitor;

    private boolean handlingPeer;
    /** Whether a tick is queued. Further ones would fill the queue, which would then drop other inputs. */
    private boolean tickQueued;

    private long last;
    /** The time of the last tick. This is precise enough, because the room's deadlines are seconds apart. */
    private long nowNs;

    private boolean handlingBrowser;
    private boolean closed;

    private final Env<RoomOutput> env;

    Presence(
            Document document,
            RoomConfig config,
            Object lock,
            ProtocolHost host,
            String name,
            RandomGenerator random,
            BiConsumer<Bytes, Runnable> publish,
            BiConsumer<PeerId, Bytes> sendEphemeral) {
        room = new RoomMachine(document, config);
        this.config = config;
        this.lock = lock;
        this.host = host;
        this.publish = publish;
        this.sendEphemeral = sendEphemeral;
        env = new GuardedEnv<>(() -> nowNs, random, this::perform);
        soon = host.inbox("room " + name, this::handle, input -> 0, ended -> {});
        resting = host.eventLoop().timer(() -> soon.put(new RoomInput.Rested()));
        holding = host.eventLoop().timer(() -> soon.put(new RoomInput.StatesDue()));
        changes = host.inbox(
                "presence in " + name, change -> Callbacks.forEach(observers, Runnable::run), change -> 0, ended -> {});
        scheduleTick();
    }

    /**
     * Sets the local user's state, as JSON values. Editors in browsers expect {@code user} with {@code name} and
     * {@code color}.
     *
     * @throws IllegalArgumentException if a value is not supported
     */
    public void setLocalState(Map<String, ?> state) {
        Object converted = Values.of(state);
        Json.requireExact(converted);
        handle(new RoomInput.Shown(Optional.of(Json.write(converted))));
    }

    /** Removes the local user's state. The document stays open. */
    public void leave() {
        handle(new RoomInput.Shown(Optional.empty()));
    }

    /** Returns the state of every user, including the local one, by Yjs client id. */
    public SortedMap<Long, Map<String, @Nullable Object>> states() {
        SortedMap<Long, String> shown;
        synchronized (lock) {
            shown = room.shown();
        }
        SortedMap<Long, Map<String, @Nullable Object>> all = new TreeMap<>();
        shown.forEach((client, json) -> all.put(client, fields(json)));
        return all;
    }

    /** Returns the size of {@link #states()}, without parsing the states. */
    public int userCount() {
        synchronized (lock) {
            return room.clientCount();
        }
    }

    @SuppressWarnings("unchecked") // The room accepts only JSON objects, and their keys are strings.
    private static Map<String, @Nullable Object> fields(String json) {
        return Json.parse(json) instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : Map.of();
    }

    /** Returns the other peer that has signed the state of a client, or empty if the client is unknown or belongs to this peer. */
    public Optional<PeerId> peerOf(long client) {
        synchronized (lock) {
            return room.peerOf(client);
        }
    }

    /** Adds a listener that is called on a handler thread when a user joins, leaves or changes state. */
    public void onChange(Runnable observer) {
        Objects.requireNonNull(observer, "observer");
        observers.add(observer);
    }

    /** Returns the number of browsers that are connected to this room on this peer. */
    public int browserCount() {
        synchronized (lock) {
            return room.visitors();
        }
    }

    // ---- browsers

    /** Adds a browser, and returns its id in the room. */
    long enter(Browser browser) {
        long visitor;
        synchronized (lock) {
            visitor = ++last;
            browsers.put(visitor, browser);
        }
        handle(new RoomInput.Entered(visitor));
        return visitor;
    }

    void left(long visitor) {
        synchronized (lock) {
            browsers.remove(visitor);
        }
        handle(new RoomInput.Left(visitor));
    }

    List<String> urls() {
        synchronized (lock) {
            return room.allUrls();
        }
    }

    boolean wasPeerUrl(String address) {
        synchronized (lock) {
            return room.wasPeerOrigin(address);
        }
    }

    // ---- the state machine

    void handle(RoomInput input) {
        waiting.incrementAndGet();
        synchronized (lock) {
            boolean handled = false;
            try {
                if (!closed) {
                    currentVisitor = input instanceof RoomInput.Said said ? said.visitor() : 0;
                    handlingBrowser = input instanceof RoomInput.Said;
                    handlingPeer = input instanceof RoomInput.Heard;
                    tickQueued &= !(input instanceof RoomInput.Tick);
                    room.handle(input, env);
                }
                handled = true;
            } finally {
                handlingBrowser = false;
                boolean lastOne = waiting.decrementAndGet() == 0;
                if (handled && lastOne && !closed && room.deadlineNs() <= nowNs) {
                    room.handle(new RoomInput.Tick(), env);
                }
            }
        }
    }

    /** Returns whether the current change comes from a browser. The caller holds the lock. */
    boolean isHandlingBrowser() {
        return handlingBrowser;
    }

    /** Schedules a tick, because the thread that holds the lock has changed the document. */
    void scheduleTick() {
        // The handling of a browser's message ends with a tick of its own.
        if (!tickQueued && !handlingBrowser) {
            tickQueued = true;
            soon.put(new RoomInput.Tick());
        }
    }

    /** Makes the room introduce itself again, because no peer has heard its messages. */
    void scheduleFirstReport() {
        soon.put(new RoomInput.Unheard());
    }

    /** Advances the clock. It runs on the host's event loop, under the lock. */
    void tick(long now) {
        nowNs = now;
        if (room.deadlineNs() <= now) {
            // A full queue may have dropped the last tick.
            tickQueued = false;
            scheduleTick();
        }
    }

    /** The caller holds the lock. */
    Set<PeerId> ephemeralSources() {
        return room.ephemeralSources();
    }

    private void perform(RoomOutput output) {
        switch (output) {
            case RoomOutput.Send(List<Long> to, Bytes message) -> {
                for (long visitor : to) {
                    Browser browser = browsers.get(visitor);
                    if (browser != null) {
                        browser.send(message);
                    }
                }
            }
            case RoomOutput.Dismiss(long visitor, int code, String why) -> {
                Browser browser = browsers.remove(visitor);
                if (browser != null) {
                    browser.disconnect(code, why);
                }
            }
            case RoomOutput.Publish(Bytes payload) ->
                publish.accept(payload, () -> soon.put(new RoomInput.Published()));
            case RoomOutput.SendEphemeral(PeerId neighbour, Bytes updates) -> sendEphemeral.accept(neighbour, updates);
            case RoomOutput.Rest rest ->
                host.eventLoop().execute(() -> resting.at(host.eventLoop().nowNs() + BATCH_NS));
            case RoomOutput.HoldStates(long delayNs) ->
                host.eventLoop().execute(() -> holding.at(host.eventLoop().nowNs() + delayNs));
            case RoomOutput.Changed changed -> changes.put(true);
            case RoomOutput.Refused refused -> {
                RejectionReporter.report(refused.why(), browsers.get(currentVisitor), host);
                RoomLimits.ofRoom(refused.why(), handlingPeer, config)
                        .ifPresent(limit -> ProblemReporter.reached(host, limit));
            }
        }
    }

    /** Closes the room. The caller holds the lock. */
    void close() {
        room.handle(new RoomInput.Closed(), env);
        closed = true;
        soon.close();
        changes.close();
    }
}
