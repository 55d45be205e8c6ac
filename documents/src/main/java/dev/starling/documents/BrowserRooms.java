package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.rooms.RoomInput;
import dev.starling.rooms.RoomRefusal;
import dev.starling.topics.Gossip;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The documents of a peer as rooms that browsers enter: programs with Yjs, by {@code y-websocket} or {@code y-webrtc}. Browsers at different
 * peers are in the same room. Who has the connections, such as {@code dev.starling.net.web.WebDoor}, hands in what comes. Safe to use from any
 * thread.
 */
public final class BrowserRooms implements AutoCloseable {
    /** The longest password that a browser may give. */
    public static final int PASSWORD_CHARS_MAX = 256;

    private static final int NAME_CHARS_MAX = 256;
    private static final int SPARE_DOORS_MAX = 32;
    private static final int SYNC = 0;
    private static final int FORBIDDEN = 4403;
    private static final int TRY_LATER = 1013;
    private static final long LOOK_NS = 10_000_000_000L;

    private record Key(String room, String password) {}

    /** A room, and since when nobody is in it. */
    private static final class Held {
        final OpenDocument document;
        boolean kept;
        int browsers;
        long idleFromNs;
        /** What browsers have added to its weight; under the document's lock. */
        long written;
        /** The sum in which that counts. */
        final AtomicLong account;

        Held(OpenDocument document, AtomicLong account) {
            this.document = document;
            this.account = account;
        }
    }

    private final ProtocolHost host;
    private final BrowserRoomsOptions options;
    private final BiFunction<String, String, Optional<OpenDocument>> opening;
    private final Signals signals;
    private final Inbox<Long> looks;
    private final LinkLoop.Timer timer;

    /** Guards what follows; keys are made one at a time, since each takes a moment of the processor's. */
    private final Object lock = new Object();

    private final Map<Key, Held> rooms = new LinkedHashMap<>();
    private final List<String> listening = new ArrayList<>();
    private @Nullable List<String> doors;
    private long nowNs;
    /** The sum of what is written in the rooms that browsers have opened. */
    private final AtomicLong written = new AtomicLong();
    /** The same for those that {@link #keep} has opened, so that strangers' rooms do not fill them. */
    private final AtomicLong writtenInKept = new AtomicLong();

    private volatile boolean closed;

    private BrowserRooms(Peer peer, BrowserRoomsOptions options) {
        host = ProtocolHost.of(peer);
        this.options = options;
        Documents documents = Documents.on(peer);
        BiFunction<String, String, Optional<OpenDocument>> given = options.opening();
        opening = given != null
                ? given
                : (room, password) -> Optional.of(documents.open(room, password.isEmpty() ? room : password));
        signals = new Signals(host, peer.peerId(), Gossip.on(peer), options.roomsMax());
        looks = host.inbox("rooms", this::look, now -> 0, ended -> {});
        timer = host.home().timer(this::next);
        host.home().execute(this::next);
    }

    /** With the defaults: whoever can reach the door opens any room. */
    public static BrowserRooms on(Peer peer) {
        return on(peer, options -> {});
    }

    public static BrowserRooms on(Peer peer, Consumer<? super BrowserRoomsOptions> options) {
        BrowserRoomsOptions set = new BrowserRoomsOptions();
        options.accept(set);
        return new BrowserRooms(peer, set);
    }

    /**
     * A client of {@code y-websocket} has connected. Where it is not let in it is dismissed.
     *
     * @param password as it has given it, or empty
     */
    public Visit enter(String room, String password, Browser browser) {
        Held held = null;
        String fault = fault(room, password);
        if (fault.isEmpty()) {
            synchronized (lock) {
                held = closed ? null : hold(new Key(room, password), browser);
            }
        } else {
            refuse(browser, FORBIDDEN, fault, RoomRefusal.MALFORMED);
        }
        return held == null ? Nobody.HERE : new Guest(held, held.document.presence(options.limits()), browser);
    }

    /** Why no browser comes in with these; empty where one may. */
    private static String fault(String room, String password) {
        if (room.isEmpty() || room.length() > NAME_CHARS_MAX) {
            return "a room's name has 1 to " + NAME_CHARS_MAX + " characters";
        }
        return password.length() > PASSWORD_CHARS_MAX
                ? "a password has at most " + PASSWORD_CHARS_MAX + " characters"
                : "";
    }

    /** A client of {@code y-webrtc} wants to find others; nothing where its password, which may be empty, does not let it in. */
    public Optional<Visit> signal(String password, Browser browser) {
        if (!options.maySignal(password)) {
            host.count("rooms-" + RoomRefusal.FORBIDDEN.code());
            return Optional.empty();
        }
        return Optional.of(signals.enter(browser));
    }

    /**
     * Where browsers reach this peer, as {@code https://HOST}, in place of where its doors listen; those in a room are told, so that they find
     * the next when one is gone.
     */
    public void doors(List<String> own) {
        synchronized (lock) {
            doors = List.copyOf(own);
            rooms.values().forEach(this::tellDoors);
        }
    }

    /** A door says that it listens at these, as {@code http://HOST:PORT}, or does so no more. */
    public void listening(List<String> at, boolean listens) {
        synchronized (lock) {
            listening.removeAll(at);
            if (listens) {
                listening.addAll(at);
            }
            rooms.values().forEach(this::tellDoors);
        }
    }

    private void tellDoors(Held room) {
        room.document
                .presence(options.limits())
                .give(new RoomInput.Doors(doors != null ? doors : List.copyOf(listening)));
    }

    /**
     * A room may be open here alone; the peers of a kept one would open it, too. A browser brings them its password and its document, so only
     * those count who know that password.
     */
    private void tellSpareDoors(Key key, Held room) {
        List<String> spare = rooms.entrySet().stream()
                .filter(other -> !room.kept
                        && other.getValue().kept
                        && other.getKey().password.equals(key.password))
                .flatMap(other -> other.getValue().document.presence(options.limits()).doors().stream())
                .distinct()
                .limit(SPARE_DOORS_MAX)
                .toList();
        room.document.presence(options.limits()).give(new RoomInput.SpareDoors(spare));
    }

    /** Whether this is where browsers reach another peer of an open room, or have reached it: its pages may come to us. */
    public boolean isDoor(String origin) {
        List<OpenDocument> open;
        synchronized (lock) {
            open = rooms.values().stream().map(held -> held.document).toList();
        }
        return open.stream()
                .anyMatch(document -> document.presence(options.limits()).wasDoor(origin));
    }

    /**
     * Opens a room before the first browser comes, and keeps it open. Browsers of other rooms with this password learn its doors, too.
     *
     * @throws IllegalArgumentException for a name or a password with which no browser comes in
     */
    public Optional<OpenDocument> keep(String room, String password) {
        String fault = fault(room, password);
        if (!fault.isEmpty()) {
            throw new IllegalArgumentException(fault);
        }
        synchronized (lock) {
            Held held = closed ? null : hold(new Key(room, password), null);
            return Optional.ofNullable(held).map(kept -> kept.document);
        }
    }

    /** Browsers that are in a room here. */
    public int browsers() {
        synchronized (lock) {
            return rooms.values().stream().mapToInt(held -> held.browsers).sum();
        }
    }

    private void refuse(@Nullable Browser browser, int code, String why, RoomRefusal counted) {
        host.count("rooms-" + counted.code());
        if (browser != null) {
            browser.dismiss(code, why);
        }
    }

    /** Under the lock: the room, with one more in it. */
    private @Nullable Held hold(Key key, @Nullable Browser browser) {
        Held present = rooms.get(key);
        if (present == null) {
            if (rooms.size() >= options.roomsMax() && !makeWay()) {
                refuse(browser, TRY_LATER, "this peer has as many rooms open as it may", RoomRefusal.TOO_MANY);
                return null;
            }
            OpenDocument document;
            try {
                document = open(key, browser != null).orElse(null);
            } catch (PeerException over) {
                refuse(browser, TRY_LATER, "this peer opens no room now: " + over.getMessage(), RoomRefusal.FORBIDDEN);
                return null;
            }
            if (document == null) {
                refuse(browser, FORBIDDEN, "another room or another password is needed", RoomRefusal.FORBIDDEN);
                return null;
            }
            present = new Held(document, browser == null ? writtenInKept : written);
            if (browser != null && !hasMemory(present)) {
                leave(present);
                refuse(
                        browser,
                        TRY_LATER,
                        "the rooms of this peer take all the memory that they may",
                        RoomRefusal.TOO_MANY);
                return null;
            }
            rooms.put(key, present);
            tellDoors(present);
        }
        present.kept |= browser == null;
        tellSpareDoors(key, present);
        present.browsers++;
        return present;
    }

    private Optional<OpenDocument> open(Key key, boolean forBrowser) {
        return forBrowser
                ? Documents.asGuest(options.keptBytesMax(), () -> opening.apply(key.room, key.password))
                : opening.apply(key.room, key.password);
    }

    /** What a store had of a room counts as if it was written now. */
    private boolean hasMemory(Held room) {
        room.written = room.document.loadedForBrowsers();
        written.addAndGet(room.written);
        while (room.written > 0 && written.get() > options.weightMax()) {
            if (!makeWay()) {
                return false;
            }
        }
        return true;
    }

    private boolean makeWay() {
        Optional<Key> longest = rooms.entrySet().stream()
                .filter(room -> room.getValue().browsers == 0)
                .min(Comparator.comparingLong(room -> room.getValue().idleFromNs))
                .map(Map.Entry::getKey);
        longest.ifPresent(key -> leave(rooms.remove(key)));
        return longest.isPresent();
    }

    private void leave(@Nullable Held room) {
        if (room != null) {
            host.count("rooms-left");
            room.document.close();
            room.account.addAndGet(-room.document.locked(closed -> room.written));
        }
    }

    /** On the home loop, which waits for nobody: a room that is being opened may need it. */
    private void next() {
        long now = host.home().nowNs();
        looks.put(now);
        timer.at(closed ? Env.NEVER : now + LOOK_NS);
    }

    private void look(long now) {
        synchronized (lock) {
            if (closed) {
                return;
            }
            nowNs = now;
            long latest = now - options.idle().toNanos();
            List<Key> idle = new ArrayList<>();
            rooms.forEach((key, held) -> {
                if (held.browsers == 0 && held.idleFromNs < latest) {
                    idle.add(key);
                }
            });
            idle.forEach(key -> leave(rooms.remove(key)));
            rooms.forEach(this::tellSpareDoors);
        }
    }

    /** Sends everybody away; the documents stay with others. */
    @Override
    public void close() {
        List<Held> left;
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            left = List.copyOf(rooms.values());
            rooms.clear();
        }
        left.forEach(this::leave);
        signals.close();
        looks.close();
        host.home().execute(() -> timer.at(Env.NEVER));
    }

    /** A browser in a room. */
    private final class Guest implements Visit {
        private final Held room;
        private final Presence presence;
        private final Browser browser;
        private final long visitor;
        private boolean gone;

        Guest(Held room, Presence presence, Browser browser) {
            this.room = room;
            this.presence = presence;
            this.browser = browser;
            visitor = presence.enter(browser);
        }

        @Override
        public void said(Bytes message) {
            if (message.isEmpty() || message.at(0) != SYNC) {
                presence.give(new RoomInput.Said(visitor, message));
                return;
            }
            room.document.locked(document -> {
                long before = document.weight();
                long most = document.weightMax();
                document.weightMax(Math.min(most, before + Math.max(0, options.weightMax() - room.account.get())));
                try {
                    presence.give(new RoomInput.Said(visitor, message));
                } finally {
                    document.weightMax(most);
                    long more = Math.max(-room.written, document.weight() - before);
                    room.written += more;
                    room.account.addAndGet(more);
                }
                return true;
            });
        }

        /** The protocol has binary messages alone. */
        @Override
        public void said(String text) {
            refuse(browser, 1003, "texts are for signalling, whose address has no room", RoomRefusal.MALFORMED);
        }

        @Override
        public void tooSlow() {
            host.count("rooms-" + RoomRefusal.TOO_SLOW.code());
        }

        @Override
        public void left() {
            synchronized (lock) {
                if (gone) {
                    return;
                }
                gone = true;
                room.browsers--;
                room.idleFromNs = nowNs;
            }
            presence.left(visitor);
        }
    }

    /** One who was not let in. */
    private enum Nobody implements Visit {
        HERE;

        @Override
        public void said(Bytes message) {}

        @Override
        public void said(String text) {}

        @Override
        public void tooSlow() {}

        @Override
        public void left() {}
    }
}
