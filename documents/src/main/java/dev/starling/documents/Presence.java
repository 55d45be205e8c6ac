package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.document.wire.Json;
import dev.starling.document.wire.Values;
import dev.starling.encoding.PeerId;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.rooms.RoomInput;
import dev.starling.rooms.RoomMachine;
import dev.starling.rooms.RoomOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Who has a document open, and what each shows of himself: a name, a colour, where he writes. Nothing of it is kept. Whoever is gone is gone
 * from here, too: at once when his connection ends, within seconds when his peer does. Safe to use from any thread.
 */
public final class Presence {
    private final RoomMachine room;
    /** The document's. */
    private final Object lock;

    private final ProtocolHost host;
    /** Takes a word for the others, and what is to be done when it has left. */
    private final BiConsumer<Bytes, Runnable> publish;
    /** Takes glimpses for a neighbour. */
    private final BiConsumer<PeerId, Bytes> glimpse;

    /** A screen shows no more than that; each message costs a browser more than what is in it. */
    private static final long REST_NS = 8_000_000;

    private final Inbox<RoomInput> soon;
    private final LinkLoop.Timer resting;
    private final Inbox<Boolean> changes;
    private final List<Runnable> observers = new CopyOnWriteArrayList<>();
    private final Map<Long, Browser> browsers = new HashMap<>();
    /** Inputs that wait for the lock: the last one of them settles what is new. */
    private final AtomicInteger waiting = new AtomicInteger();

    /** The visitor whose message is being handled; 0 for none. */
    private long speaking;

    private long last;
    /** As of the last look: the room's deadlines are seconds apart. */
    private long nowNs;

    private boolean over;

    private final Env<RoomOutput> env;

    Presence(
            RoomMachine room,
            Object lock,
            ProtocolHost host,
            String name,
            RandomGenerator random,
            BiConsumer<Bytes, Runnable> publish,
            BiConsumer<PeerId, Bytes> glimpse) {
        this.room = room;
        this.lock = lock;
        this.host = host;
        this.publish = publish;
        this.glimpse = glimpse;
        env = new GuardedEnv<>(() -> nowNs, random, this::perform);
        soon = host.inbox("room " + name, this::give, input -> 0, ended -> {});
        resting = host.home().timer(() -> soon.put(new RoomInput.Rested()));
        changes =
                host.inbox("presence in " + name, change -> observers.forEach(Runnable::run), change -> 0, ended -> {});
        settleSoon();
    }

    /** Shows this of oneself, in values of JSON. Editors in browsers look for {@code user} with {@code name} and {@code color}. */
    public void show(Map<String, ?> state) {
        give(new RoomInput.Shown(Optional.of(Json.write(Values.of(state)))));
    }

    /** Shows nothing more; the document stays open. */
    public void leave() {
        give(new RoomInput.Shown(Optional.empty()));
    }

    /** What everybody shows who is here, by the number that each writes with; also we ourselves. */
    public SortedMap<Long, Map<String, @Nullable Object>> everybody() {
        SortedMap<Long, String> shown;
        synchronized (lock) {
            shown = room.shown();
        }
        SortedMap<Long, Map<String, @Nullable Object>> all = new TreeMap<>();
        shown.forEach((client, json) -> all.put(client, fields(json)));
        return all;
    }

    @SuppressWarnings("unchecked") // the room takes objects alone, and these have texts as keys
    private static Map<String, @Nullable Object> fields(String json) {
        return Json.parse(json) instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : Map.of();
    }

    /** Told when somebody comes, goes or shows something else; on a handler of its own. */
    public void onChange(Runnable observer) {
        observers.add(observer);
    }

    /** Browsers that are connected with this peer. */
    public int browsers() {
        synchronized (lock) {
            return room.visitors();
        }
    }

    // ---- for those who bring browsers

    /** @return by which it is known to the room */
    long enter(Browser browser) {
        long visitor;
        synchronized (lock) {
            visitor = ++last;
            browsers.put(visitor, browser);
        }
        give(new RoomInput.Entered(visitor));
        return visitor;
    }

    void left(long visitor) {
        synchronized (lock) {
            browsers.remove(visitor);
        }
        give(new RoomInput.Left(visitor));
    }

    List<String> doors() {
        synchronized (lock) {
            return room.doors();
        }
    }

    boolean wasDoor(String address) {
        synchronized (lock) {
            return room.wasDoor(address);
        }
    }

    // ---- the machine

    void give(RoomInput input) {
        waiting.incrementAndGet();
        synchronized (lock) {
            boolean handled = false;
            try {
                if (!over) {
                    speaking = input instanceof RoomInput.Said said ? said.visitor() : 0;
                    room.handle(input, env);
                }
                handled = true;
            } finally {
                boolean lastOne = waiting.decrementAndGet() == 0;
                if (handled && lastOne && !over && room.deadlineNs() <= nowNs) {
                    room.handle(new RoomInput.Tick(), env);
                }
            }
        }
    }

    /** Something has changed by whoever holds the lock now. */
    void settleSoon() {
        soon.put(new RoomInput.Tick());
    }

    /** Under the lock, on the home loop. */
    void time(long now) {
        nowNs = now;
        settleSoon();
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
                    browser.dismiss(code, why);
                }
            }
            case RoomOutput.Publish(Bytes word) -> publish.accept(word, () -> soon.put(new RoomInput.Published()));
            case RoomOutput.Glimpse(PeerId neighbour, Bytes glimpses) -> glimpse.accept(neighbour, glimpses);
            case RoomOutput.Rest rest ->
                host.home().execute(() -> resting.at(host.home().nowNs() + REST_NS));
            case RoomOutput.Changed changed -> changes.put(true);
            case RoomOutput.Refused refused -> Refusals.note(refused.why(), browsers.get(speaking), host);
        }
    }

    /** Under the lock. */
    void close() {
        room.handle(new RoomInput.Closed(), env);
        over = true;
        soon.close();
        changes.close();
    }
}
