package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.documents.rooms.RoomInput;
import dev.starling.internal.documents.rooms.RoomRefusal;
import dev.starling.internal.host.problems.Limit;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Gossip;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves a peer's documents to Yjs clients as rooms, by {@code y-websocket} and the signalling of {@code y-webrtc}.
 * Browsers that are connected to different peers share the same room. A web server, such as
 * {@code dev.starling.net.web.RoomServer}, owns the connections and passes their messages in. This class is thread-safe.
 */
public final class BrowserRooms implements AutoCloseable {
    /** The maximum length of a password, in characters. */
    public static final int PASSWORD_CHARS_MAX = 256;

    private static final int NAME_CHARS_MAX = 256;
    private static final int FALLBACK_URLS_MAX = 32;
    private static final int SYNC = 0;
    private static final int SYNC_STEP_1 = 0;
    private static final int FORBIDDEN = 4403;
    private static final int TRY_LATER = 1013;
    private static final long IDLE_CHECK_NS = 10_000_000_000L;

    /** The new rooms that may wait for their turn. The last one waits for some seconds, and the browsers of further ones are asked to try again. */
    private static final int WAITING_MAX = 32;

    private record Key(String room, String password) {}

    /** An open room, with its number of browsers and the time at which the last one left. */
    private static final class OpenRoom {
        final OpenDocument document;
        boolean pinned;
        int browsers;
        long idleFromNs;
        /** The memory in bytes that browsers have added to the document. Guarded by the document's lock. */
        long written;
        /** The total to which this room's memory is added. */
        final AtomicLong account;

        OpenRoom(OpenDocument document, AtomicLong account) {
            this.document = document;
            this.account = account;
        }

        /** Returns the memory of the browsers' writes if closing the room would discard them, and otherwise 0. */
        long unstoredBytes() {
            return document.locked(any -> document.isStored() ? 0 : written);
        }
    }

    private final ProtocolHost host;
    private final BrowserRoomsOptions options;
    private final BiFunction<String, String, Optional<OpenDocument>> opening;
    private final SignallingServer signals;
    private final Inbox<Long> idleChecks;
    private final LinkLoop.Timer timer;

    /** Makes rooms open one at a time, because key derivation is expensive. It is taken before {@link #lock}. */
    private final ReentrantLock openingLock = new ReentrantLock();

    /** Guards the following fields. */
    private final Object lock = new Object();

    private final Map<Key, OpenRoom> rooms = new LinkedHashMap<>();
    /** The rooms that are being opened or wait for that, with the number of callers for each. */
    private final Map<Key, Integer> awaited = new HashMap<>();

    private final List<String> listening = new ArrayList<>();
    private @Nullable List<String> publicUrls;
    private long nowNs;
    /** The memory that browsers have added to the rooms that they opened. */
    private final AtomicLong written = new AtomicLong();
    /**
     * The same for rooms that {@link #keepOpen} opened. It is separate, so that rooms of untrusted clients cannot use up
     * their quota.
     */
    private final AtomicLong writtenInKept = new AtomicLong();

    private volatile boolean closed;

    private BrowserRooms(Peer peer, BrowserRoomsOptions options) {
        host = ProtocolHost.of(peer);
        this.options = options;
        Documents documents = Documents.on(peer);
        BiFunction<String, String, Optional<OpenDocument>> given = options.opening();
        opening = given != null
                ? given
                : (room, password) -> password.isEmpty() && !options.hasOpenRooms()
                        ? Optional.empty()
                        : Optional.of(documents.open(room, password.isEmpty() ? room : password));
        signals = new SignallingServer(host, peer.peerId(), Gossip.on(peer), options.roomsMax());
        idleChecks = host.inbox("rooms", this::closeIdleRooms, now -> 0, ended -> {});
        timer = host.eventLoop().timer(this::scheduleIdleCheck);
        host.eventLoop().execute(this::scheduleIdleCheck);
    }

    /** Creates the rooms with default options, with which a client needs a room's name and its password. */
    public static BrowserRooms on(Peer peer) {
        return on(peer, options -> {});
    }

    /** Creates the rooms with the options that {@code options} sets. */
    public static BrowserRooms on(Peer peer, Consumer<? super BrowserRoomsOptions> options) {
        BrowserRoomsOptions set = new BrowserRoomsOptions();
        options.accept(set);
        return new BrowserRooms(peer, set);
    }

    /**
     * Adds a {@code y-websocket} client to a room. A client that is refused is disconnected. This call blocks while the
     * room's document is opened.
     *
     * @param room the name of the room
     * @param password the password that the client sent, or an empty string
     * @param browser the client's connection
     * @return the object to which the server passes the client's messages
     */
    public BrowserSession joinRoom(String room, String password, Browser browser) {
        OpenRoom openRoom = null;
        String fault = validate(room, password);
        if (fault.isEmpty()) {
            openRoom = acquire(new Key(room, password), browser);
        } else {
            refuse(browser, FORBIDDEN, fault, RoomRefusal.MALFORMED);
        }
        return openRoom == null
                ? RefusedSession.HERE
                : new RoomSession(openRoom, openRoom.document.presence(options.limits()), browser);
    }

    /** Returns why a room name or password is invalid, or an empty string. */
    private static String validate(String room, String password) {
        if (room.isEmpty() || room.length() > NAME_CHARS_MAX) {
            return "a room's name must have 1 to " + NAME_CHARS_MAX + " characters";
        }
        return password.length() > PASSWORD_CHARS_MAX
                ? "a password may have at most " + PASSWORD_CHARS_MAX + " characters"
                : "";
    }

    /**
     * Adds a {@code y-webrtc} client to the signalling server. The result is empty if the password, which may be empty,
     * is not accepted.
     */
    public Optional<BrowserSession> joinSignalling(String password, Browser browser) {
        if (!options.maySignal(password)) {
            host.incrementCounter("rooms-" + RoomRefusal.FORBIDDEN.code());
            return Optional.empty();
        }
        return Optional.of(signals.enter(browser));
    }

    /**
     * Sets this peer's public URLs, such as {@code https://HOST}, in place of the servers' listening addresses.
     * Browsers learn them, so that they can fail over between peers.
     */
    public void publicUrls(List<String> own) {
        synchronized (lock) {
            publicUrls = List.copyOf(own);
            rooms.values().forEach(this::announceUrls);
        }
    }

    /** Adds or removes the URLs, such as {@code http://HOST:PORT}, on which a web server listens. */
    public void updateListenUrls(List<String> at, boolean listens) {
        synchronized (lock) {
            listening.removeAll(at);
            if (listens) {
                listening.addAll(at);
            }
            rooms.values().forEach(this::announceUrls);
        }
    }

    private void announceUrls(OpenRoom room) {
        room.document
                .presence(options.limits())
                .handle(new RoomInput.OwnUrls(publicUrls != null ? publicUrls : List.copyOf(listening)));
    }

    /**
     * Gives a room the URLs of peers that share a kept room, because those peers would open this room too. A browser
     * sends them its password and document, so only rooms with the same password count.
     */
    private void announceFallbackUrls(Key key, OpenRoom room) {
        room.document
                .presence(options.limits())
                .handle(new RoomInput.FallbackUrls(room.pinned ? List.of() : fallbackUrls(key.password)));
    }

    private List<String> fallbackUrls(String password) {
        return rooms.entrySet().stream()
                .filter(other ->
                        other.getValue().pinned && other.getKey().password.equals(password))
                .flatMap(other -> other.getValue().document.presence(options.limits()).urls().stream())
                .distinct()
                .limit(FALLBACK_URLS_MAX)
                .toList();
    }

    /**
     * Returns whether an origin is or was the URL of another peer in an open room. Pages from there may connect to this
     * peer.
     */
    public boolean isPeerOrigin(String origin) {
        List<OpenDocument> open;
        synchronized (lock) {
            open = rooms.values().stream().map(openRoom -> openRoom.document).toList();
        }
        return open.stream()
                .anyMatch(document -> document.presence(options.limits()).wasPeerUrl(origin));
    }

    /**
     * Opens a room before any browser connects, and keeps it open. Browsers in other rooms with the same password also
     * learn the URLs of its peers. This call blocks while the document is opened.
     *
     * @return the room's document, or empty if the room is refused or this object is closed
     * @throws IllegalArgumentException if the name or the password has an invalid length
     */
    public Optional<OpenDocument> keepOpen(String room, String password) {
        String fault = validate(room, password);
        if (!fault.isEmpty()) {
            throw new IllegalArgumentException(fault);
        }
        return Optional.ofNullable(acquire(new Key(room, password), null)).map(pinned -> pinned.document);
    }

    /** Returns the number of browsers in this peer's rooms. */
    public int browserCount() {
        synchronized (lock) {
            return rooms.values().stream()
                    .mapToInt(openRoom -> openRoom.browsers)
                    .sum();
        }
    }

    /** Records in the peer's log and counters that a server has refused a browser at its limit of connections. */
    public void onConnectionRefused(int connectionsMax) {
        ProblemReporter.reached(host, RoomLimits.connections(connectionsMax));
    }

    /** Records in the peer's log and counters that a server has disconnected a browser whose message was too long. */
    public void onMessageTooLong(int bytesMax) {
        ProblemReporter.reached(host, RoomLimits.message(bytesMax));
    }

    private void refuse(@Nullable Browser browser, int code, String why, RoomRefusal counted) {
        host.incrementCounter("rooms-" + counted.code());
        if (browser != null) {
            browser.disconnect(code, why);
        }
    }

    /** Opens or finds a room and adds one user to it. Rooms that are open stay usable meanwhile. */
    private @Nullable OpenRoom acquire(Key key, @Nullable Browser browser) {
        OpenRoom present = joinIfOpen(key, browser);
        if (present != null) {
            return present;
        }
        if (!enqueue(key, /* limited= */ browser != null)) {
            ProblemReporter.reached(host, RoomLimits.waiting(WAITING_MAX));
            refuse(browser, TRY_LATER, "this peer is opening many rooms", RoomRefusal.TOO_MANY);
            return null;
        }
        openingLock.lock();
        try {
            present = joinIfOpen(key, browser);
            return present != null ? present : openAndJoin(key, browser);
        } finally {
            openingLock.unlock();
            synchronized (lock) {
                awaited.computeIfPresent(key, (same, callers) -> callers == 1 ? null : callers - 1);
            }
        }
    }

    /** Returns whether the caller may wait for a room. Further browsers of the same room add no work. */
    private boolean enqueue(Key key, boolean limited) {
        synchronized (lock) {
            if (limited && awaited.size() > WAITING_MAX && !awaited.containsKey(key)) {
                return false;
            }
            awaited.merge(key, 1, Integer::sum);
            return true;
        }
    }

    private @Nullable OpenRoom joinIfOpen(Key key, @Nullable Browser browser) {
        synchronized (lock) {
            OpenRoom present = rooms.get(key);
            if (present != null) {
                present.pinned |= browser == null;
                announceFallbackUrls(key, present);
                present.browsers++;
            }
            return present;
        }
    }

    private @Nullable OpenRoom openAndJoin(Key key, @Nullable Browser browser) {
        synchronized (lock) {
            if (closed) {
                return null;
            }
            // A room that the application opens takes precedence over the limit, which is meant for browsers.
            if (rooms.size() >= options.roomsMax()
                    && !evictIdleRoom(RoomLimits.evictedForCount(options))
                    && browser != null) {
                ProblemReporter.reached(host, RoomLimits.refusedForCount(options));
                refuse(browser, TRY_LATER, "this peer has reached its limit of open rooms", RoomRefusal.TOO_MANY);
                return null;
            }
        }
        OpenDocument document;
        try {
            document = open(key, browser != null).orElse(null);
        } catch (PeerException over) {
            refuse(
                    browser,
                    TRY_LATER,
                    "this peer cannot open the room now: " + over.getMessage(),
                    RoomRefusal.FORBIDDEN);
            return null;
        }
        if (document == null) {
            refuse(browser, FORBIDDEN, "the room name or the password is wrong", RoomRefusal.FORBIDDEN);
            return null;
        }
        OpenRoom present = new OpenRoom(document, browser == null ? writtenInKept : written);
        synchronized (lock) {
            if (closed) {
                closeRoom(present);
                return null;
            }
            if (browser != null && !hasMemory(present)) {
                closeRoom(present);
                ProblemReporter.reached(host, RoomLimits.refusedForMemory(options));
                refuse(browser, TRY_LATER, "this peer has reached its memory limit for rooms", RoomRefusal.TOO_MANY);
                return null;
            }
            rooms.put(key, present);
            announceUrls(present);
            return joinIfOpen(key, browser);
        }
    }

    private Optional<OpenDocument> open(Key key, boolean forBrowser) {
        return forBrowser
                ? Documents.asGuest(options.keptBytesMax(), () -> opening.apply(key.room, key.password))
                : opening.apply(key.room, key.password);
    }

    /** Charges a room's stored content to the memory quota, and evicts idle rooms if necessary. */
    private boolean hasMemory(OpenRoom room) {
        room.written = room.document.loadedForBrowsers();
        written.addAndGet(room.written);
        while (room.written > 0 && written.get() > options.weightMax()) {
            if (!evictIdleRoom(RoomLimits.evictedForMemory(options))) {
                return false;
            }
        }
        return true;
    }

    /** Closes the room without browsers that loses the least content, and among equal ones that which has been idle longest. */
    private boolean evictIdleRoom(Limit cause) {
        Optional<Key> cheapest = rooms.entrySet().stream()
                .filter(room -> room.getValue().browsers == 0)
                .min(Map.Entry.comparingByValue(
                        Comparator.comparingLong(OpenRoom::unstoredBytes).thenComparingLong(room -> room.idleFromNs)))
                .map(Map.Entry::getKey);
        cheapest.ifPresent(key -> {
            ProblemReporter.reached(host, cause);
            closeIdleRoom(key, cause);
        });
        return cheapest.isPresent();
    }

    private void closeIdleRoom(Key key, Limit cause) {
        OpenRoom room = Objects.requireNonNull(rooms.remove(key));
        if (room.unstoredBytes() > 0) {
            ProblemReporter.reached(host, RoomLimits.discarded(key.room, cause));
        }
        closeRoom(room);
    }

    private void closeRoom(@Nullable OpenRoom room) {
        if (room != null) {
            host.incrementCounter("rooms-left");
            room.document.closeNow();
            room.account.addAndGet(-room.document.locked(closed -> room.written));
        }
    }

    /**
     * Schedules the next idle check. The check runs elsewhere, because the event loop must not wait for a room that is
     * being closed.
     */
    private void scheduleIdleCheck() {
        long now = host.eventLoop().nowNs();
        idleChecks.put(now);
        timer.at(closed ? Env.NEVER : now + IDLE_CHECK_NS);
    }

    private void closeIdleRooms(long now) {
        synchronized (lock) {
            if (closed) {
                return;
            }
            nowNs = now;
            long latest = now - options.idle().toNanos();
            List<Key> idle = new ArrayList<>();
            rooms.forEach((key, openRoom) -> {
                if (openRoom.browsers == 0 && openRoom.idleFromNs < latest) {
                    idle.add(key);
                }
            });
            idle.forEach(key -> closeIdleRoom(key, RoomLimits.idle(options)));
            // A room without browsers gets the current URLs when one joins.
            rooms.forEach((key, openRoom) -> {
                if (openRoom.browsers > 0) {
                    announceFallbackUrls(key, openRoom);
                }
            });
        }
    }

    /** Disconnects all browsers and closes the rooms. Other peers keep their copies of the documents. */
    @Override
    public void close() {
        List<OpenRoom> left;
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            left = List.copyOf(rooms.values());
            rooms.clear();
        }
        left.forEach(this::closeRoom);
        signals.close();
        idleChecks.close();
        host.eventLoop().execute(() -> timer.at(Env.NEVER));
    }

    /** The session of a browser in a room. */
    private final class RoomSession implements BrowserSession {
        private final OpenRoom room;
        private final Presence presence;
        private final Browser browser;
        private final long visitor;
        private final SyncRequests requests;
        private boolean gone;

        RoomSession(OpenRoom room, Presence presence, Browser browser) {
            this.room = room;
            this.presence = presence;
            this.browser = browser;
            visitor = presence.enter(browser);
            requests = new SyncRequests(host, room.document, presence, visitor);
        }

        @Override
        public void onMessage(Bytes message) {
            if (message.isEmpty() || message.at(0) != SYNC) {
                presence.handle(new RoomInput.Said(visitor, message));
                return;
            }
            if (message.length() > 1 && message.at(1) == SYNC_STEP_1) {
                requests.onRequest(message);
                return;
            }
            requests.onWrite();
            room.document.locked(document -> {
                long before = document.memoryBytes();
                long most = document.memoryBytesMax();
                document.memoryBytesMax(Math.min(most, before + Math.max(0, options.weightMax() - room.account.get())));
                try {
                    presence.handle(new RoomInput.Said(visitor, message));
                } finally {
                    document.memoryBytesMax(most);
                    long more = Math.max(-room.written, document.memoryBytes() - before);
                    room.written += more;
                    room.account.addAndGet(more);
                }
                return true;
            });
        }

        /** Refuses a text message, because the room protocol is binary. */
        @Override
        public void onMessage(String text) {
            refuse(
                    browser,
                    1003,
                    "a room accepts only binary messages; for signalling, use the URL without a room",
                    RoomRefusal.MALFORMED);
        }

        @Override
        public void onSlowReader() {
            host.incrementCounter("rooms-" + RoomRefusal.TOO_SLOW.code());
            ProblemReporter.reached(host, RoomLimits.SLOW_BROWSER);
        }

        @Override
        public void onClose() {
            synchronized (lock) {
                if (gone) {
                    return;
                }
                gone = true;
                room.browsers--;
                room.idleFromNs = nowNs;
            }
            requests.close();
            presence.left(visitor);
        }
    }

    /** The session of a refused client, which ignores everything. */
    private enum RefusedSession implements BrowserSession {
        HERE;

        @Override
        public void onMessage(Bytes message) {}

        @Override
        public void onMessage(String text) {}

        @Override
        public void onSlowReader() {}

        @Override
        public void onClose() {}
    }
}
