package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.config.RoomConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.documents.rooms.RoomInput;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.sync.DocumentProvider;
import dev.starling.internal.documents.sync.StagedUpdate;
import dev.starling.internal.host.serving.Succession;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Sent;
import dev.starling.topics.Topic;
import dev.starling.topics.TopicMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A document with a name and a secret. It publishes its edits in a topic, and fetches missed ones from any neighbour. */
final class TopicDocument extends OpenDocument {
    /** The timeout for an exchange that makes no progress. */
    static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(20);

    /** The limit of a group message, and so of an update that is worth joining from its parts. */
    private static final int JOINED_BYTES_MAX = 1 << 20;

    /** Missing edits are reported if neither a neighbour nor a group has supplied them within this time. */
    private static final long GAP_REPORT_NS = 60 * Nanos.SECOND;

    private static final int CLIENT_BITS = 32;
    private static final byte UPDATE = 0;
    private static final byte ANNOUNCEMENT = 1;
    private static final byte PRESENCE = 2;
    /** The origin of remote updates, which are not published again. */
    private enum Origin {
        TOPIC,
        /** An exchange or a group. */
        FETCHED
    }

    private final SharedResources shared;
    private final ProtocolHost host;
    private final DocumentKeys keys;
    private final Predicate<TopicDocument> closed;
    private final Topic topic;
    private final Subscription messages;
    private final NeighbourSync sync;
    private final EditBacklog backlog;
    private final TopicOutbox outbox;
    private final NeighbourWait neighbourWait;
    private final Inbox<Boolean> changes;
    private final Ticker ticker;
    private final Runnable tick = this::tick;
    private final @Nullable DocumentStore store;
    /** The peer of this process whose successor this peer is, if that has a store. */
    private final @Nullable ProtocolHost storingPredecessor;

    private final ProblemReporter problems;
    private final long loaded;

    /** Guards the document and the following fields. */
    private final Object lock;

    private final EditGate gate;

    private final Document document;
    private final HashRandom random;
    private final UnannouncedUpdates unannounced = new UnannouncedUpdates();
    private final Map<String, History> histories = new LinkedHashMap<>();
    private final List<GroupReplicator> groups = new CopyOnWriteArrayList<>();

    /** What was new to this replica in the last remote update. */
    private List<byte[]> lastRemoteParts = List.of();

    /** This document's share of {@link SharedResources#documentsBytes}. */
    private long accountedBytes;
    /** Whether a presence message was left out for lack of a neighbour. */
    private boolean presenceUnheard;

    private long gapFromNs = Env.NEVER;
    private boolean wasWriting;

    private long nowNs;
    private boolean stopped;
    private int opened;
    private boolean everOpened;
    private @Nullable Presence presence;
    private final EphemeralStreams ephemeral;

    /**
     * Opens the document.
     *
     * @param storeFactory loads the stored content and returns the store, or null if the peer has none
     * @param closed calls {@link #release} while no other thread can open the document, and returns whether that was
     *     the last reference
     */
    TopicDocument(
            SharedResources shared,
            Supplier<Topic> joinTopic,
            DocumentKeys keys,
            ProblemReporter problems,
            Function<Document, @Nullable DocumentStore> storeFactory,
            Predicate<TopicDocument> closed) {
        this.problems = problems;
        this.shared = shared;
        host = shared.host();
        ticker = shared.ticker();
        this.keys = keys;
        this.closed = closed;
        random = shared.random();
        document = new Document(random.nextLong(1L << CLIENT_BITS));
        CRDT.redrawClientIdFrom(document, () -> random.nextLong(1L << CLIENT_BITS));
        document.memoryBytesMax(shared.documentsBytesMax());
        lock = document;
        gate = new EditGate(lock);
        CRDT.guardEdits(document, gate::edit);
        ephemeral = new EphemeralStreams(shared, keys, this::toPresence);
        long empty = document.memoryBytes();
        store = storeFactory.apply(document);
        storingPredecessor = Succession.predecessorOf(host)
                .map(ProtocolHost::of)
                .filter(predecessor -> predecessor.store().isPresent())
                .orElse(null);
        loaded = document.memoryBytes() - empty;
        account(document.memoryBytes());
        CRDT.setProvider(document, new Replication());
        changes = host.inbox("changes of " + keys.name(), this::notifyObservers, change -> 0, ended -> {});
        sync = new NeighbourSync(this, shared, keys, problems, this::neighbours);
        topic = joinTopic.get();
        backlog = new EditBacklog(
                topic,
                () -> sync.syncWithAny(/* retries= */ false),
                this::storeForLater,
                host.store().isPresent(),
                () -> !groups.isEmpty());
        neighbourWait = new NeighbourWait(host, topic, this::onWaitEnded);
        outbox = new TopicOutbox(this::publishUpdate, this::hasNeighbour, neighbourWait::start, backlog::onSent);
        InternalHost.of(host).linger().remove(topic);
        InternalHost.of(host).linger().add(this, "document edit", " in \"" + keys.name() + "\"", backlog);
        messages = topic.subscribe(this::received);
        // Replicas compare their states, which repairs a lost update.
        messages.onFailure(lost -> {});
        ticker.add(tick);
        if (store != null) {
            store.recover(host);
        }
    }

    @Override
    public String name() {
        return keys.name();
    }

    @Override
    <T> T locked(Function<? super Document, T> use) {
        synchronized (lock) {
            return use.apply(document);
        }
    }

    @Override
    public void edit(@Nullable Object origin, Consumer<? super Document> edit) {
        document.transact(origin, () -> edit.accept(document));
    }

    @Override
    public int peerCount() {
        return topic.peers().size();
    }

    @Override
    public boolean awaitPeers(Duration timeout) {
        return topic.awaitPeers(1, timeout);
    }

    @Override
    public boolean awaitSynced(Duration timeout) {
        if (!topic.awaitPeers(1, timeout)) {
            return false;
        }
        Pending<Boolean> synced = sync.syncWithAny(/* retries= */ true);
        try {
            return synced.await(timeout).orElse(false);
        } finally {
            synced.complete(false);
        }
    }

    @Override
    public boolean awaitStored(Duration timeout) {
        groups.forEach(GroupReplicator::saveOutbox);
        return store != null && awaitStored(store, timeout);
    }

    private boolean awaitStored(DocumentStore present, Duration timeout) {
        if (locked(any -> present.isBehind()) && !awaitDurable(timeout)) {
            return false;
        }
        long losses;
        long version;
        long edit;
        synchronized (lock) {
            losses = present.losses();
            present.restore();
            if (!present.isComplete()) {
                return false;
            }
            version = present.beginFlush();
            edit = backlog.latest();
        }
        if (!awaitDurable(timeout)) {
            return false;
        }
        // The store may have noticed only during that write that its files were removed.
        if (locked(any -> present.losses()) != losses) {
            return awaitStored(timeout);
        }
        present.onDurable(version);
        backlog.onDurable(edit);
        problems.reportWritten();
        return true;
    }

    @Override
    boolean isStored() {
        return store != null && (store.isComplete() || store.isBehind());
    }

    @Override
    boolean isConfirmable() {
        return store != null ? store.isDurable() : storingPredecessor == null;
    }

    @Override
    boolean awaitConfirmable(Duration timeout) {
        if (store != null || storingPredecessor == null) {
            return isConfirmable() || awaitStored(timeout);
        }
        TopicDocument stored = Documents.find(storingPredecessor, keys).orElse(null);
        if (stored == null) {
            return false;
        }
        byte[] vector = stored.locked(Document::stateVector);
        byte[] difference = locked(own -> CRDT.integratedDifference(own, vector));
        return stored.applyDifference(difference) && stored.awaitConfirmable(timeout);
    }

    /** Makes the edits durable for a close without neighbours. */
    private Pending<Boolean> storeForLater() {
        Pending<Boolean> stored = host.pending();
        if (store == null) {
            stored.complete(false);
        } else {
            host.spawn("document flush", () -> {
                try {
                    stored.complete(awaitStored(EXCHANGE_TIMEOUT));
                } catch (PeerException closedMeanwhile) {
                    stored.complete(false);
                }
            });
        }
        return stored;
    }

    private boolean awaitDurable(Duration timeout) {
        Pending<Boolean> durable = host.pending();
        host.store().orElseThrow().whenDurable(durable::complete);
        Optional<Boolean> written = durable.await(timeout);
        if (written.equals(Optional.of(false)) && !locked(any -> stopped)) {
            problems.report(ProblemReporter.Kind.WRITE_FAILED);
        }
        return written.orElse(false);
    }

    @Override
    public History messageLog(String name) {
        synchronized (lock) {
            return histories.computeIfAbsent(
                    name, any -> new History(this, document.array(name), random, problems, nowNs));
        }
    }

    @Override
    public OpenDocument replicateThrough(PeerGroup group) {
        GroupReplicator carrier = new GroupReplicator(this, group, host, keys, random, problems, groups.size());
        synchronized (lock) {
            groups.add(carrier);
        }
        return this;
    }

    @Override
    public Presence presence() {
        return presence(RoomConfig.DEFAULT);
    }

    @Override
    Presence presence(RoomConfig config) {
        synchronized (lock) {
            Presence present = presence;
            if (present == null) {
                present = new Presence(
                        document, config, lock, host, keys.name(), random, this::publishPresence, ephemeral::send);
                presence = present;
            }
            return present;
        }
    }

    // ---- sending and receiving

    /** Receives the document's changes. The document calls it under the lock. */
    private final class Replication implements DocumentProvider {
        @Override
        public void updated(List<byte[]> parts, @Nullable Object origin) {
            changed(parts, origin);
        }

        /** A group delivers a message only once, and a browser drops what is confirmed. A neighbour would send its update again. */
        @Override
        public void held(byte[] update, @Nullable Object origin) {
            if (store != null && origin != Origin.TOPIC && !(origin instanceof DocumentStore)) {
                store.appendHeld(update);
            }
        }

        @Override
        public long memoryBytesMax(@Nullable Object origin) {
            long others = shared.documentsBytes().get() - accountedBytes;
            if (!(origin instanceof Origin)) {
                for (GroupReplicator group : groups) {
                    others += group.outboxBytes();
                }
            }
            return origin instanceof DocumentStore ? Long.MAX_VALUE : shared.documentsBytesMax() - others;
        }
    }

    private void account(long bytes) {
        shared.documentsBytes().addAndGet(bytes - accountedBytes);
        accountedBytes = bytes;
    }

    private void changed(List<byte[]> parts, @Nullable Object origin) {
        account(stopped ? 0 : document.memoryBytes());
        if (store != null) {
            store.append(parts);
        }
        if (origin instanceof Origin) {
            lastRemoteParts = parts;
        } else {
            // A browser has its own copy of its edits.
            long edit = origin instanceof DocumentStore || (presence != null && presence.isHandlingBrowser())
                    ? 0
                    : backlog.add();
            send(parts, edit);
        }
        if (hasObservers()) {
            changes.put(origin != null);
        }
        if (presence != null) {
            presence.scheduleTick();
        }
    }

    private void send(List<byte[]> parts, long edit) {
        boolean joinable = parts.size() == 1
                || parts.stream().mapToLong(part -> part.length).sum() <= JOINED_BYTES_MAX;
        byte[] update = joinable ? CRDT.merge(parts) : null;
        if (!stopped) {
            outbox.add(update, edit);
        }
        if (update != null) {
            groups.forEach(group -> group.changed(update, edit));
        } else if (!groups.isEmpty()) {
            problems.report(ProblemReporter.Kind.TOO_LONG_FOR_GROUP);
        }
    }

    private boolean publishUpdate(byte @Nullable [] update, Consumer<Boolean> left) {
        return update == null ? publish(ANNOUNCEMENT, new byte[0], left) : publish(UPDATE, update, left);
    }

    /** The caller holds the lock. */
    private void publishPresence(Bytes payload, Runnable left) {
        if (!hasNeighbour()) {
            presenceUnheard = true;
            neighbourWait.start();
        } else if (!stopped && publish(PRESENCE, payload.backingArray(), sent -> left.run())) {
            return;
        }
        left.run();
    }

    private void onWaitEnded(boolean found) {
        outbox.onWaitEnded(found);
        synchronized (lock) {
            repeatUnheardPresence();
        }
    }

    /** The caller holds the lock. */
    private void repeatUnheardPresence() {
        if (presenceUnheard && presence != null && !stopped && hasNeighbour()) {
            presenceUnheard = false;
            presence.scheduleFirstReport();
        }
    }

    /** Returns false if the topic has no room for the message. It needs no lock. */
    private boolean publish(byte kind, byte[] content, Consumer<Boolean> left) {
        byte[] message =
                ByteBuffer.allocate(1 + content.length).put(kind).put(content).array();
        Optional<Pending<Sent>> result = topic.tryPublish(keys.encrypt(message, random));
        result.ifPresent(pending -> {
            var unused = pending.toCompletionStage()
                    .whenComplete((sent, failure) ->
                            left.accept(failure == null && !sent.to().isEmpty()));
        });
        return result.isPresent();
    }

    private void received(TopicMessage message) {
        byte[] opened = keys.decrypt(message.content().backingArray()).orElse(null);
        if (opened == null || opened.length == 0) {
            host.incrementCounter("documents-unreadable");
            return;
        }
        byte[] content = Arrays.copyOfRange(opened, 1, opened.length);
        switch (opened[0]) {
            case UPDATE -> {
                synchronized (lock) {
                    if (apply(() -> document.apply(content, Origin.TOPIC))) {
                        unannounced.onTopicUpdate(content);
                    }
                    lastRemoteParts = List.of();
                }
            }
            case ANNOUNCEMENT -> sync.onAnnouncement(message.via());
            case PRESENCE -> toPresence(new RoomInput.Heard(message.from().orElse(message.via()), Bytes.wrap(content)));
            default -> host.incrementCounter("documents-unreadable");
        }
    }

    /** Passes an input to the presence, if the application has requested one. */
    private void toPresence(RoomInput input) {
        Presence present;
        synchronized (lock) {
            present = presence;
        }
        if (present != null) {
            present.handle(input);
        }
    }

    /** Applies a remote update, and returns whether it was valid and fitted into memory. The caller holds the lock. */
    private boolean apply(Runnable applying) {
        long dropped = document.droppedUpdates();
        try {
            applying.run();
            return true;
        } catch (DocumentFull full) {
            problems.report(ProblemReporter.Kind.FULL);
            return false;
        } catch (MalformedUpdate wrong) {
            host.incrementCounter("documents-malformed");
            return false;
        } finally {
            if (document.droppedUpdates() > dropped) {
                problems.report(ProblemReporter.Kind.WAITING_DROPPED);
            }
        }
    }

    // ---- synchronizing with a neighbour

    /** Runs every second on the host's event loop, which serves other protocols too and must not wait for a long edit. */
    private void tick() {
        gate.runUnlessEditing(this::maintain);
    }

    private void maintain() {
        long now = host.eventLoop().nowNs();
        Digest digest;
        boolean hasGap;
        boolean spread;
        synchronized (lock) {
            if (stopped) {
                return;
            }
            nowNs = now;
            if (store != null) {
                store.restore();
                watchWrites(store);
            }
            outbox.tick();
            repeatUnheardPresence();
            groups.forEach(group -> group.tick(now));
            for (History history : histories.values()) {
                if (history.tick(now)) {
                    changes.put(true);
                }
            }
            if (presence != null) {
                presence.tick(now);
                ephemeral.connect(presence.ephemeralSources(), this::neighbours, now);
            }
            digest = CRDT.digest(document);
            hasGap = document.hasPendingUpdates();
            spread = unannounced.isDue(now);
        }
        watchGap(hasGap, now);
        sync.tick(now, digest, hasGap, spread);
    }

    /** Finds out why entries have waited for the disk at two ticks in a row, even if the application never calls {@link #awaitStored}. */
    private void watchWrites(DocumentStore present) {
        boolean writing = present.isWriting();
        if (writing && wasWriting) {
            host.store().orElseThrow().whenDurable(durable -> {
                if (!durable && present.isWriting()) {
                    problems.report(ProblemReporter.Kind.WRITE_FAILED);
                }
            });
        } else if (!writing && wasWriting && present.isComplete()) {
            problems.reportWritten();
        }
        wasWriting = writing;
    }

    private void watchGap(boolean hasGap, long now) {
        if (!hasGap) {
            gapFromNs = Env.NEVER;
            problems.forget(ProblemReporter.Kind.EDITS_MISSING);
        } else if (gapFromNs == Env.NEVER) {
            gapFromNs = now;
        } else if (now - gapFromNs >= GAP_REPORT_NS && !sync.isDownloading()) {
            gapFromNs = now;
            problems.report(ProblemReporter.Kind.EDITS_MISSING);
        }
    }

    private boolean hasNeighbour() {
        return !topic.peers().isEmpty()
                || Succession.partnerIn(host, topic.name()).isPresent();
    }

    private List<PeerId> neighbours() {
        List<PeerId> neighbours = new ArrayList<>(topic.peers());
        Succession.partnerIn(host, topic.name()).ifPresent(neighbours::add);
        return neighbours;
    }

    NeighbourSync sync() {
        return sync;
    }

    /** Handles a neighbour's request for ephemeral updates. */
    void answerEphemeral(Stream stream) {
        boolean shown;
        synchronized (lock) {
            shown = presence != null;
        }
        if (shown) {
            ephemeral.answer(stream);
        } else {
            stream.reset();
        }
    }

    /**
     * Applies the difference from a neighbour, and notes that other neighbours may lack it too.
     *
     * @return false if the update is invalid or too large, or the document is closed
     */
    boolean applyDifference(byte[] difference) {
        return applyFetched(() -> document.apply(difference, Origin.FETCHED));
    }

    /** Like {@link #applyDifference(byte[])}, for one that has arrived in parts. */
    boolean applyDifference(StagedUpdate difference) {
        return applyFetched(() -> difference.commit(Origin.FETCHED));
    }

    private boolean applyFetched(Runnable applying) {
        synchronized (lock) {
            lastRemoteParts = List.of();
            boolean taken = !stopped && apply(applying);
            lastRemoteParts.forEach(part -> unannounced.onFetched(part, nowNs));
            lastRemoteParts = List.of();
            return taken;
        }
    }

    // ---- closing

    EditBacklog backlog() {
        return backlog;
    }

    /** Adds a reference, which a call of {@link #close} releases. */
    TopicDocument retain(boolean forBrowser) {
        synchronized (lock) {
            opened++;
            if (store != null && !forBrowser) {
                store.adopt();
            }
        }
        return this;
    }

    /** Returns true for the first caller only. */
    boolean takeFirstOpening() {
        synchronized (lock) {
            boolean first = !everOpened;
            everOpened = true;
            return first;
        }
    }

    @Override
    long loadedForBrowsers() {
        synchronized (lock) {
            return opened == 1 ? loaded : 0;
        }
    }

    /** Releases a reference. After the last one, the store holds the complete document. */
    boolean release() {
        synchronized (lock) {
            boolean last = --opened == 0;
            if (last && store != null) {
                store.close();
            }
            return last;
        }
    }

    @Override
    public void close() {
        if (locked(any -> opened == 1 && !stopped)) {
            InternalHost.of(host).linger().await(List.of(this));
        }
        closeNow();
    }

    @Override
    void closeNow() {
        if (closed.test(this) && stop()) {
            InternalHost.of(host).linger().abandon(List.of(this));
            messages.close();
            topic.close();
        }
    }

    /** Stops all work, because the peer or the document is closed. Returns false if it had stopped already. */
    boolean stop() {
        List<GroupReplicator> carriers;
        synchronized (lock) {
            if (stopped) {
                return false;
            }
            neighbourWait.close();
            outbox.close();
            if (presence != null) {
                presence.close();
            }
            stopped = true;
            account(0);
            if (store != null) {
                store.close();
            }
            carriers = List.copyOf(groups);
        }
        carriers.forEach(GroupReplicator::close);
        ticker.remove(tick);
        changes.close();
        sync.close();
        ephemeral.close();
        return true;
    }
}
