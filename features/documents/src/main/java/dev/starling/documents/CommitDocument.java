package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.config.RoomConfig;
import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.encoding.PeerId;
import dev.starling.internal.documents.commits.CommitDocuments;
import dev.starling.internal.documents.rooms.RoomInput;
import dev.starling.internal.documents.sync.AuthoredUpdates;
import dev.starling.internal.documents.sync.CommitLog;
import dev.starling.internal.documents.sync.DocumentProvider;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A document of a space. Its content is the result of the valid transactions in a {@link CommitLog}. A deletion cannot be undone, so a new
 * {@link Document} replaces the old one whenever a transaction that was applied is withdrawn.
 */
final class CommitDocument extends OpenDocument implements CommitDocuments.Control {
    /** Implements {@link CommitDocuments}, which loads this class by its name. */
    static final class Factory implements CommitDocuments {
        @Override
        public Opener on(Peer peer, ProtocolHost host) {
            SharedResources shared = SharedResources.of(peer, host, HashRandom.of(host));
            return new Opener() {
                @Override
                public Control open(String name, CommitLog log, Consumer<String> problems) {
                    return new CommitDocument(shared, name, log, new ProblemReporter(name, host, problems));
                }

                @Override
                public RandomGenerator random() {
                    return shared.random();
                }
            };
        }
    }

    private final SharedResources shared;
    private final String name;
    private final CommitLog log;
    private final ProblemReporter problems;
    private final Inbox<Boolean> changes;
    private final Runnable tick = this::tick;

    /** Guards the following fields. */
    private final Object lock = new Object();

    private final EditGate gate = new EditGate(lock);
    private final Map<String, History> histories = new LinkedHashMap<>();
    private Document document = new Document(0);
    private AuthoredUpdates updates = CRDT.replay(document, List.of());
    private BrowserCommits browsers;
    private @Nullable Presence presence;
    private long accountedBytes;
    /** The number of running edits and refreshes, which are nested. */
    private int depth;

    /** Whether updates wait for memory. */
    private boolean incomplete;

    private boolean loaded;
    private boolean stopped;

    private CommitDocument(SharedResources shared, String name, CommitLog log, ProblemReporter problems) {
        this.shared = shared;
        this.name = name;
        this.log = log;
        this.problems = problems;
        browsers = new BrowserCommits(document, log, List.of(), this::requireWritable);
        changes = shared.host().inbox("changes of " + name, this::notifyObservers, change -> 0, ended -> {});
    }

    @Override
    public OpenDocument document() {
        return this;
    }

    @Override
    public void refresh() {
        gate.edit(() -> {
            // An application that calls this within an edit must not see the document change under its hands.
            if (stopped || depth > 0) {
                return;
            }
            CommitLog.Batch batch = log.readNew();
            boolean rebuilds = batch.isHistory() || !updates.add(batch.updates());
            if (rebuilds) {
                replaceDocument((batch.isHistory() ? batch : log.readAll()).updates());
            }
            // Listeners need the lock to read, so they see the result.
            if (loaded && (rebuilds || !batch.updates().isEmpty())) {
                changes.put(true);
            }
            if (loaded && rebuilds) {
                log.onRebuilt();
            }
            loaded = true;
            applyQueued();
            if (rebuilds) {
                histories.forEach((list, history) -> history.replaceList(document.array(list)));
            }
        });
    }

    private void replaceDocument(List<AuthoredUpdates.Update> history) {
        Document fresh = new Document(log.client());
        fresh.memoryBytesMax(shared.documentsBytesMax());
        CRDT.setProvider(fresh, new Provider());
        CRDT.guardEdits(fresh, edit -> gate.edit(() -> runEdit(fresh, edit)));
        document = fresh;
        updates = CRDT.replay(fresh, history);
        browsers = new BrowserCommits(fresh, log, history, this::requireWritable);
        if (presence != null) {
            presence.handle(new RoomInput.Authored(fresh, browsers));
        }
    }

    private void runEdit(Document target, Runnable edit) {
        if (target != document) {
            throw new IllegalStateException("this shared type is outdated, because the document \"" + name
                    + "\" was rebuilt after changes were withdrawn; get the type again within OpenDocument.edit");
        }
        if (depth == 0 && !stopped) {
            CRDT.useClient(target, log.client());
        }
        depth++;
        try {
            edit.run();
        } finally {
            depth--;
        }
    }

    private void applyQueued() {
        CRDT.useClient(document, log.client());
        depth++;
        try {
            incomplete = false;
            updates.apply(log::onDropped);
        } catch (DocumentFull full) {
            incomplete = true;
            problems.report(ProblemReporter.Kind.FULL);
        } finally {
            depth--;
            account(document.memoryBytes());
        }
    }

    private void requireWritable() {
        if (stopped) {
            throw new IllegalStateException("the document \"" + name + "\" is closed");
        }
        if (incomplete) {
            // The document may lack own commits, whose clocks this edit would use again.
            throw new DocumentFull(shared.documentsBytesMax());
        }
    }

    private final class Provider implements DocumentProvider {
        @Override
        public void approve(long addedBytes, boolean foreign) {
            requireWritable();
            if (foreign) {
                throw new IllegalArgumentException("the document \"" + name + "\" belongs to a space, so it cannot"
                        + " take an update of another client; copy the content instead");
            }
            log.approve(addedBytes);
        }

        @Override
        public void updated(List<byte[]> parts, @Nullable Object origin) {
            account(document.memoryBytes());
            if (!(origin instanceof AuthoredUpdates.Update)) {
                browsers.writerFor(origin).orElse(log::commit).accept(CRDT.merge(parts));
                if (hasObservers()) {
                    changes.put(origin != null);
                }
            }
            if (presence != null) {
                presence.scheduleTick();
            }
        }

        @Override
        public long memoryBytesMax(@Nullable Object origin) {
            return shared.documentsBytesMax() - (shared.documentsBytes().get() - accountedBytes);
        }
    }

    private void account(long bytes) {
        shared.documentsBytes().addAndGet(bytes - accountedBytes);
        accountedBytes = bytes;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    <T> T locked(Function<? super Document, T> use) {
        synchronized (lock) {
            return use.apply(document);
        }
    }

    @Override
    public void edit(@Nullable Object origin, Consumer<? super Document> edit) {
        gate.edit(() -> {
            Document present = document;
            present.transact(origin, () -> edit.accept(present));
        });
    }

    @Override
    public int peerCount() {
        return log.peerCount();
    }

    @Override
    public boolean awaitPeers(Duration timeout) {
        return log.awaitPeers(timeout);
    }

    @Override
    public boolean awaitSynced(Duration timeout) {
        return log.awaitSynced(timeout);
    }

    @Override
    public boolean awaitStored(Duration timeout) {
        return log.awaitStored(timeout);
    }

    @Override
    public History messageLog(String list) {
        synchronized (lock) {
            shared.ticker().add(tick);
            return histories.computeIfAbsent(
                    list, any -> new History(this, document.array(list), shared.random(), problems, nowNs()));
        }
    }

    @Override
    public OpenDocument replicateThrough(PeerGroup group) {
        throw new UnsupportedOperationException("the document \"" + name
                + "\" belongs to a space, and a group cannot verify its authors; add a keeper to the space instead");
    }

    @Override
    boolean isStored() {
        return true;
    }

    @Override
    boolean isConfirmable() {
        return shared.host().store().isEmpty();
    }

    @Override
    boolean awaitConfirmable(Duration timeout) {
        return isConfirmable() || awaitStored(timeout);
    }

    @Override
    long loadedForBrowsers() {
        return 0;
    }

    @Override
    void closeNow() {
        close();
    }

    @Override
    public Presence presence() {
        return presence(RoomConfig.DEFAULT);
    }

    @Override
    Presence presence(RoomConfig config) {
        synchronized (lock) {
            if (presence == null) {
                // The first document only supplies the client id of the own state, which must not change.
                presence = new Presence(
                        new Document(shared.random().nextLong(1L << Integer.SIZE)),
                        config,
                        lock,
                        shared.host(),
                        name,
                        shared.random(),
                        (payload, sent) -> {
                            log.signal(payload);
                            sent.run();
                        },
                        (neighbour, ephemeral) -> {});
                presence.handle(new RoomInput.Authored(document, browsers));
                shared.ticker().add(tick);
            }
            return presence;
        }
    }

    @Override
    public void onPresence(PeerId author, Bytes payload) {
        synchronized (lock) {
            if (presence != null) {
                presence.handle(new RoomInput.Heard(author, payload));
            }
        }
    }

    private long nowNs() {
        return shared.host().eventLoop().nowNs();
    }

    private void tick() {
        gate.runUnlessEditing(() -> {
            synchronized (lock) {
                for (History history : histories.values()) {
                    if (history.tick(nowNs())) {
                        changes.put(true);
                    }
                }
                if (presence != null && !stopped) {
                    presence.tick(nowNs());
                }
            }
        });
    }

    @Override
    public void close() {
        if (log.release()) {
            stop();
        }
    }

    @Override
    public void stop() {
        synchronized (lock) {
            if (stopped) {
                return;
            }
            if (presence != null) {
                presence.close();
            }
            stopped = true;
            account(0);
        }
        shared.ticker().remove(tick);
        changes.close();
    }
}
