package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.document.Document;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.document.wire.MalformedUpdate.DocumentFull;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Cluster;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.rooms.RoomConfig;
import dev.starling.rooms.RoomInput;
import dev.starling.rooms.RoomMachine;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import dev.starling.topics.TopicMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A document that is open on a peer. Edits leave at once to all who have it open, too; what somebody has missed he gets from any neighbour.
 * Safe to use from any thread.
 */
public final class OpenDocument implements AutoCloseable {
    /** How long an exchange may stand still. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    /** Longer changes are fetched by those who hear of them. */
    private static final int MESSAGE_BYTES_MAX = 48 << 10;

    private static final long LOOK_NS = 1_000_000_000L;
    /** With one neighbour by chance, in case that something was lost on its way. */
    private static final long COMPARE_NS = 30 * LOOK_NS;

    /** So long a change that is too long for the topic may take to get to our neighbours. */
    private static final long FETCH_NS = 16 * LOOK_NS;

    private static final int CLIENT_BITS = 32;
    private static final byte UPDATE = 0;
    private static final byte NEWS = 1;
    private static final byte PRESENCE = 2;
    /** Whose changes come from other peers, and are not told to them again. */
    private enum Origin {
        OTHERS
    }

    private final ProtocolHost host;
    private final Room room;
    private final Predicate<OpenDocument> closed;
    private final Topic topic;
    private final Subscription messages;
    private final Comparing comparing;
    private final Inbox<Boolean> changes;
    private final List<Consumer<? super Boolean>> observers = new CopyOnWriteArrayList<>();
    private final LinkLoop.Timer timer;
    private final @Nullable DocumentStore store;
    private final Troubles troubles;
    private final long loaded;

    /** Guards the document and what follows. */
    private final Object lock = new Object();

    private final Document document;
    private final Chance random;
    private final Untold untold = new Untold();
    private final Retry gap = new Retry(COMPARE_NS);
    private final Retry fetching = new Retry(COMPARE_NS);
    private final Map<String, History> histories = new LinkedHashMap<>();
    private final List<GroupCarrier> groups = new ArrayList<>();
    /** Who has told of a change that is too long for the topic, and until when it is asked for. */
    private @Nullable PeerId fetchFrom;

    private long fetchUntilNs = Long.MIN_VALUE;
    /** What the last update of others has changed here. */
    private byte @Nullable [] news;

    private long nowNs;
    private long compareNs;
    private boolean over;
    private int opened;
    private @Nullable Presence presence;
    private final GlimpseStreams glimpses;

    /**
     * @param keeping reads what a store has into the document; null without one
     * @param closed calls {@link #released} while nobody opens it, and says whether that was the last one
     */
    OpenDocument(
            Peer peer,
            Gossip gossip,
            Chance random,
            Room room,
            Troubles troubles,
            Function<Document, @Nullable DocumentStore> keeping,
            Predicate<OpenDocument> closed) {
        this.troubles = troubles;
        host = ProtocolHost.of(peer);
        this.room = room;
        this.closed = closed;
        this.random = random;
        document = new Document(random.nextLong(1L << CLIENT_BITS));
        glimpses = new GlimpseStreams(peer, host, room, random, this::give);
        long empty = document.weight();
        store = keeping.apply(document);
        loaded = document.weight() - empty;
        document.onUpdate(this::changed);
        changes = host.inbox(
                "changes of " + room.name(),
                (Boolean byOthers) -> observers.forEach(observer -> observer.accept(byOthers)),
                change -> 0,
                ended -> {});
        comparing = new Comparing(this, peer, room, random, troubles);
        topic = gossip.topic(room.topic());
        messages = topic.subscribe(this::received);
        timer = host.home().timer(this::look);
        host.home().execute(this::look);
    }

    public String name() {
        return room.name();
    }

    /**
     * Reads and edits; all edits within it are one change for the others, but for an undo or redo, which is one of its own. Others' changes
     * wait meanwhile, so be brief. It all counts as one's own edit: somebody else's update goes by {@link #edit(Object, Consumer)}.
     */
    public <T> T with(Function<? super Document, T> use) {
        List<T> result = new ArrayList<>(1);
        edit(open -> result.add(use.apply(open)));
        return result.getFirst();
    }

    /** Without a transaction: what is applied within it keeps its origin, and is told at once. */
    <T> T locked(Function<? super Document, T> use) {
        synchronized (lock) {
            return use.apply(document);
        }
    }

    /** As {@link #with}, without a result. */
    public void edit(Consumer<? super Document> edit) {
        edit(null, edit);
    }

    /** The same with an origin, by which observers and undo histories tell it from one's own; so does {@link #onChange}. */
    public void edit(@Nullable Object origin, Consumer<? super Document> edit) {
        synchronized (lock) {
            document.transact(origin, () -> edit.accept(document));
        }
    }

    /** Told after each change, whether others have made it; on a handler of its own, where the document may be read and edited. */
    public void onChange(Consumer<? super Boolean> observer) {
        observers.add(observer);
    }

    /** Neighbours who have it open now; there may be more behind them. */
    public int peers() {
        return topic.peers().size();
    }

    /** Waits until somebody else has it open; false when the time is over first. */
    public boolean awaitPeers(Duration timeout) {
        return topic.awaitPeers(1, timeout);
    }

    /**
     * Makes sure that a neighbour has all that is here, and we all that he has.
     *
     * @return false when nobody is there within the time, or one side has no room for it
     */
    public boolean share(Duration timeout) {
        if (!topic.awaitPeers(1, timeout)) {
            return false;
        }
        return comparing.withAnyOf(topic).await(timeout).orElse(false);
    }

    /**
     * Waits until all edits so far are on disk, where they outlast a crash. They get there without this, a moment later.
     *
     * @return false for a peer without a store, a document that has no room in it ({@link Documents#onProblem}), or a disk that does not take it in time
     */
    public boolean keep(Duration timeout) {
        if (store == null) {
            return false;
        }
        synchronized (lock) {
            store.restoreIfLost();
            if (!store.isComplete()) {
                return false;
            }
        }
        if (!awaitDurable(timeout)) {
            return false;
        }
        // The store may have noticed only during that write that its folder was removed.
        synchronized (lock) {
            if (!store.restoreIfLost()) {
                return true;
            }
        }
        return keep(timeout);
    }

    private boolean awaitDurable(Duration timeout) {
        Pending<Boolean> durable = host.pending();
        host.store().orElseThrow().whenDurable(durable::complete);
        return durable.await(timeout).orElse(false);
    }

    /** The list of this name as messages that are read in causal order; the same each time. */
    public History history(String name) {
        synchronized (lock) {
            return histories.computeIfAbsent(
                    name, any -> new History(this, document.array(name), random, host::count, nowNs));
        }
    }

    /**
     * Has a group of the Stream Relay Protocol carry it, too: for members that no stream reaches. They call this themselves, and need the
     * document's secret beside the group's.
     */
    public OpenDocument over(Cluster group) {
        GroupCarrier carrier = new GroupCarrier(this, group, host, room, random, troubles);
        synchronized (lock) {
            groups.add(carrier);
        }
        return this;
    }

    /**
     * Who has it open, here, at other peers and in browsers, and what they show of themselves. Others who have called this are seen from
     * then on.
     */
    public Presence presence() {
        return presence(RoomConfig.DEFAULT);
    }

    /** With these limits, where nobody has asked before. */
    Presence presence(RoomConfig config) {
        synchronized (lock) {
            Presence present = presence;
            if (present == null) {
                present = new Presence(
                        new RoomMachine(document, config),
                        lock,
                        host,
                        room.name(),
                        random,
                        (word, left) -> publish(PRESENCE, word.shared(), left),
                        glimpses::tell);
                presence = present;
            }
            return present;
        }
    }

    // ---- what leaves and comes

    /** Under the lock: a change of ours, or of others. */
    private void changed(byte[] update, @Nullable Object origin) {
        if (store != null) {
            store.append(update);
        }
        if (origin == Origin.OTHERS) {
            news = update;
        } else {
            publish(update);
            groups.forEach(group -> group.changed(update));
        }
        changes.put(origin != null);
        if (presence != null) {
            presence.settleSoon();
        }
    }

    private void publish(byte[] update) {
        boolean fits = update.length < MESSAGE_BYTES_MAX;
        publish(fits ? UPDATE : NEWS, fits ? update : new byte[0], () -> {});
    }

    private void publish(byte kind, byte[] content, Runnable left) {
        if (!over) {
            byte[] message = ByteBuffer.allocate(1 + content.length)
                    .put(kind)
                    .put(content)
                    .array();
            topic.publish(room.sealed(message, random)).toCompletionStage().whenComplete((sent, failure) -> left.run());
        }
    }

    private void received(TopicMessage message) {
        byte[] opened = room.opened(message.content().shared()).orElse(null);
        if (opened == null || opened.length == 0) {
            host.count("documents-unreadable");
            return;
        }
        byte[] content = Arrays.copyOfRange(opened, 1, opened.length);
        switch (opened[0]) {
            case UPDATE -> {
                synchronized (lock) {
                    if (apply(content)) {
                        untold.heard(content);
                    }
                }
            }
            case NEWS -> {
                synchronized (lock) {
                    // He passes this on before he has the change himself: he is asked again.
                    fetchFrom = message.via();
                    fetchUntilNs = nowNs + FETCH_NS;
                    fetching.isDue(false, nowNs);
                }
                comparing.soon(message.via());
            }
            case PRESENCE -> give(new RoomInput.Heard(message.from().orElse(message.via()), Bytes.wrap(content)));
            default -> host.count("documents-unreadable");
        }
    }

    /** Where nobody has asked who is here, nobody is told. */
    private void give(RoomInput input) {
        Presence present;
        synchronized (lock) {
            present = presence;
        }
        if (present != null) {
            present.give(input);
        }
    }

    /** Under the lock; whether it was an update that there is room for. */
    private boolean apply(byte[] update) {
        news = null;
        long dropped = document.dropped();
        try {
            document.apply(update, Origin.OTHERS);
            return true;
        } catch (DocumentFull full) {
            troubles.tell(Troubles.Kind.FULL);
            return false;
        } catch (MalformedUpdate wrong) {
            host.count("documents-malformed");
            return false;
        } finally {
            if (document.dropped() > dropped) {
                host.count("documents-waiting-dropped");
            }
        }
    }

    // ---- comparing with one neighbour

    /** On the home loop, every second: who has come is compared with, and now and then somebody again. */
    private void look() {
        List<PeerId> neighbours = topic.peers();
        long now = host.home().nowNs();
        synchronized (lock) {
            if (over) {
                return;
            }
            nowNs = now;
            if (store != null) {
                store.restoreIfLost();
            }
            if (untold.isDue(now)) {
                comparing.inviteAll(neighbours);
            }
            groups.forEach(group -> group.time(now));
            for (History history : histories.values()) {
                if (history.time(now)) {
                    changes.put(true);
                }
            }
            if (presence != null) {
                presence.time(now);
                glimpses.look(neighbours, now);
            }
            comparing.look(neighbours);
            PeerId teller = fetchFrom;
            if (fetching.isDue(now < fetchUntilNs, now) && teller != null) {
                comparing.soon(teller);
            }
            boolean lacking = gap.isDue(document.isWaiting(), now);
            if (!neighbours.isEmpty() && (lacking || now >= compareNs)) {
                compareNs = now + COMPARE_NS;
                PeerId any = neighbours.get(random.nextInt(neighbours.size()));
                comparing.soon(any);
            }
        }
        timer.at(now + LOOK_NS);
    }

    /** Somebody wants to compare. */
    void answer(Stream stream) {
        comparing.answer(stream);
    }

    /** Somebody wants to see where those point who are here. */
    void answerGlimpses(Stream stream) {
        boolean shown;
        synchronized (lock) {
            shown = presence != null;
        }
        if (shown) {
            glimpses.answer(stream);
        } else {
            stream.reset();
        }
    }

    /**
     * What a neighbour had and we had not. Our other neighbours may lack it, too.
     *
     * @return false where it is no update, there is no room for it, or the document is closed
     */
    boolean took(byte[] difference) {
        synchronized (lock) {
            boolean taken = !over && apply(difference);
            if (taken && news != null) {
                untold.got(news, nowNs);
            }
            news = null;
            return taken;
        }
    }

    // ---- the end

    /** Somebody more has opened it, and will close it. */
    OpenDocument held(boolean forBrowser) {
        synchronized (lock) {
            opened++;
            if (store != null && !forBrowser) {
                store.adopt();
            }
        }
        return this;
    }

    /** What it weighs of what a store had, where one has opened it and nobody else. */
    long loadedForBrowsers() {
        synchronized (lock) {
            return opened == 1 ? loaded : 0;
        }
    }

    /** One less has it open. After the last all is on the shelf, where whoever opens it next reads it. */
    boolean released() {
        synchronized (lock) {
            boolean last = --opened == 0;
            if (last && store != null) {
                store.close();
            }
            return last;
        }
    }

    /**
     * To be called as often as it was opened. Others keep it; what was written here and nobody has got goes with us, unless the peer has a
     * store.
     */
    @Override
    public void close() {
        if (closed.test(this) && left()) {
            messages.close();
            topic.close();
            host.home().execute(() -> timer.at(Env.NEVER));
        }
    }

    /** The peer ends, or the document is closed; false when it was over already. */
    boolean left() {
        List<GroupCarrier> carriers;
        synchronized (lock) {
            if (over) {
                return false;
            }
            if (presence != null) {
                presence.close();
            }
            over = true;
            if (store != null) {
                store.close();
            }
            carriers = List.copyOf(groups);
        }
        carriers.forEach(GroupCarrier::close);
        changes.close();
        comparing.close();
        glimpses.close();
        return true;
    }
}
