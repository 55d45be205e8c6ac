package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Gossip;
import dev.starling.topics.RendezvousPoint;
import dev.starling.topics.TopicOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens shared documents on a peer. This class is thread-safe. */
public final class Documents {
    /** The id of the synchronization protocol. */
    public static final String PROTOCOL = "/starling/documents/3.0.0";

    private static final Duration DELETION_TIMEOUT = Duration.ofMinutes(1);

    /** The storage quota for browsers' rooms. It is set while such a room is being opened on this thread. */
    private static final ThreadLocal<@Nullable Long> GUEST_BYTES_MAX = new ThreadLocal<>();

    /** The state of one peer, which every call of {@link #on} shares. */
    private static final class PeerState implements HostProtocol {
        final Map<Bytes, TopicDocument> documents = new ConcurrentHashMap<>();
        final List<Consumer<? super String>> listeners = new CopyOnWriteArrayList<>();
        final SharedResources shared;
        final Optional<DocumentJournals> journals;

        PeerState(SharedResources shared, Optional<PeerStore> peerStore) {
            this.shared = shared;
            ProtocolHost host = shared.host();
            journals = peerStore.map(store ->
                    new DocumentJournals(store, host.eventLoop()::epochMs, host.eventLoop()::execute, () -> {
                        host.incrementCounter("documents-forsaken");
                        ProblemReporter.reached(host, RoomLimits.EXPIRED_FROM_STORE);
                        report("a room that no browser has opened for " + DocumentJournals.GUEST_EXPIRY.toDays()
                                + " days was removed from the store to free space");
                    }));
        }

        void report(String problem) {
            if (listeners.isEmpty()) {
                System.getLogger(Documents.class.getName()).log(System.Logger.Level.WARNING, problem);
            }
            for (Consumer<? super String> listener : listeners) {
                try {
                    listener.accept(problem);
                } catch (RuntimeException thrown) {
                    // The caller is in the middle of storing or applying an update, which must not be abandoned.
                    InternalHost.of(shared.host()).handlerFailed("a listener of Documents.onProblem", thrown);
                }
            }
        }

        @Override
        public void end() {
            documents.values().forEach(TopicDocument::stop);
            shared.exchanges().clear();
        }
    }

    private final Peer peer;
    private final ProtocolHost host;
    private final PeerState open;

    private Documents(Peer peer, ProtocolHost host, PeerState open) {
        this.peer = peer;
        this.host = host;
        this.open = open;
    }

    /**
     * Returns the documents of a peer. The first call adds the document protocols to the peer, and waits briefly for
     * its event loop.
     */
    public static Documents on(Peer peer) {
        ProtocolHost host = ProtocolHost.of(peer);
        // The random seed and the store are awaited outside the monitor, because a wait inside it would block a
        // simulation.
        return host.findProtocol(PeerState.class)
                .map(present -> new Documents(peer, host, present))
                .orElseGet(() -> register(peer, host, HashRandom.of(host), host.store()));
    }

    private static synchronized Documents register(
            Peer peer, ProtocolHost host, HashRandom random, Optional<PeerStore> peerStore) {
        Optional<PeerState> present = host.findProtocol(PeerState.class);
        if (present.isPresent()) {
            return new Documents(peer, host, present.get());
        }
        PeerState made = new PeerState(SharedResources.of(peer, host, random), peerStore);
        Documents documents = new Documents(peer, host, made);
        peer.handle(PROTOCOL, documents::answer);
        InternalHost.of(host).inFlight().ignore(EphemeralStreams.PROTOCOL);
        peer.handle(EphemeralStreams.PROTOCOL, documents::answerEphemeral);
        host.add(made);
        addRendezvousPoint(host);
        return documents;
    }

    /**
     * Adds a rendezvous point, so that the neighbours of this peer find each other and stay connected after it leaves.
     */
    private static void addRendezvousPoint(ProtocolHost host) {
        try {
            host.add(new RendezvousPoint());
        } catch (PeerException served) {
            // This peer is a rendezvous point already.
        }
    }

    /**
     * Opens a document. It starts with the stored content if the peer has a store, and synchronizes in the background.
     * This call blocks while the key is derived and the content is loaded. Opening the same document again returns the
     * same object, which must be closed as often as it was opened.
     *
     * @param name the name of the document; names and secrets that differ only in Unicode's composition of accents are the same
     * @param secret the secret that grants read and write access; peers that only forward updates see neither the name
     *     nor the content
     * @throws IllegalArgumentException if the secret is empty
     * @throws PeerException with {@code CLOSED} if the peer is closed, or {@code INTERRUPTED} if the thread is interrupted
     *     before it loads the content
     */
    public OpenDocument open(String name, String secret) {
        return openSpelled(name, requireSecret(name, secret));
    }

    /** Like {@link #open}, for a document without a secret: every peer that knows or guesses its name can read and edit it. */
    public OpenDocument openPublic(String name) {
        return openSpelled(name, "");
    }

    /**
     * Deletes a document from this peer's store, and blocks until that is durable. Other peers keep their copies, so the content
     * returns if the document is opened again while one of them is online.
     *
     * @return false if nothing was stored under this name and secret
     * @throws IllegalStateException if the document is open
     * @throws PeerException with {@code STORAGE} if the deletion cannot be written
     */
    public boolean delete(String name, String secret) {
        return deleteSpelled(name, requireSecret(name, secret));
    }

    /** Like {@link #delete}, for a document of {@link #openPublic}. */
    public boolean deletePublic(String name) {
        return deleteSpelled(name, "");
    }

    private boolean deleteSpelled(String name, String secret) {
        boolean stored = delete(DocumentKeys.of(host, Objects.requireNonNull(name, "name"), secret));
        for (DocumentKeys other : otherSpellings(name, secret)) {
            stored |= delete(other);
        }
        return stored;
    }

    private boolean delete(DocumentKeys keys) {
        AtomicBoolean stored = new AtomicBoolean();
        open.documents.compute(keys.id(), (id, present) -> {
            if (present != null) {
                throw new IllegalStateException("the document \"" + keys.name() + "\" is open; close it first");
            }
            open.journals.ifPresent(journals -> stored.set(journals.delete(DocumentJournals.nameOf(keys))));
            return null;
        });
        if (stored.get()) {
            Pending<Boolean> durable = host.pending();
            host.store().orElseThrow().whenDurable(durable::complete);
            if (!durable.await(DELETION_TIMEOUT).orElse(false)) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "the document \"" + keys.name()
                                + "\" could not be deleted, because the store cannot be written");
            }
        }
        return stored.get();
    }

    private static String requireSecret(String name, String secret) {
        Objects.requireNonNull(name, "name");
        if (Objects.requireNonNull(secret, "secret").isEmpty()) {
            throw new IllegalArgumentException("the secret of the document \"" + name + "\" is empty. Pass a secret, or"
                    + " call Documents.openPublic to admit every peer that knows the name");
        }
        return secret;
    }

    private TopicDocument openSpelled(String name, String secret) {
        TopicDocument document = open(DocumentKeys.of(host, Objects.requireNonNull(name, "name"), secret));
        if (document.takeFirstOpening()) {
            otherSpellings(name, secret).forEach(other -> mergeStored(other, document));
        }
        return document;
    }

    private List<DocumentKeys> otherSpellings(String name, String secret) {
        return open.journals.isEmpty() ? List.of() : DocumentKeys.ofOtherSpellings(host, name, secret);
    }

    /** The other journal stays until the document is deleted, so nothing is lost if it cannot be read now. */
    private void mergeStored(DocumentKeys other, TopicDocument into) {
        Document stored = new Document(0);
        ProblemReporter problems = new ProblemReporter(other.name(), host, open::report);
        new DocumentStore(
                        open.journals.orElseThrow(),
                        other,
                        OptionalLong.empty(),
                        stored,
                        problems,
                        open.shared.queueBytesMax())
                .close();
        into.applyDifference(stored.encodeState());
        CRDT.heldUpdates(stored).forEach(update -> into.applyDifference(update.backingArray()));
    }

    TopicDocument open(DocumentKeys keys) {
        if (Thread.currentThread().isInterrupted()) {
            throw new PeerException(
                    PeerException.Code.INTERRUPTED,
                    "the document was not opened, because the thread was interrupted",
                    new InterruptedException());
        }
        Gossip gossip = Gossip.on(peer);
        Long quota = GUEST_BYTES_MAX.get();
        OptionalLong guest = quota == null ? OptionalLong.empty() : OptionalLong.of(quota);
        return open.documents.compute(
                keys.id(),
                (id, present) -> (present != null ? present : create(keys, gossip, guest)).retain(guest.isPresent()));
    }

    /** Runs the application's code that opens a room for a browser. Documents that it opens count against the quota. */
    static <T> T asGuest(long bytesMax, Supplier<T> opening) {
        Long outer = GUEST_BYTES_MAX.get();
        GUEST_BYTES_MAX.set(bytesMax);
        try {
            return opening.get();
        } finally {
            GUEST_BYTES_MAX.set(outer);
        }
    }

    private TopicDocument create(DocumentKeys keys, Gossip gossip, OptionalLong guest) {
        ProblemReporter problems = new ProblemReporter(keys.name(), host, open::report);
        // Browsers open rooms at will, and need no other peer.
        Consumer<TopicOptions> logging =
                options -> options.label("the document \"" + keys.name() + "\"").warnIfAlone(guest.isEmpty());
        return new TopicDocument(
                open.shared,
                () -> gossip.topic(keys.topic(), logging),
                keys,
                problems,
                document -> open.journals
                        .map(journals -> new DocumentStore(
                                journals, keys, guest, document, problems, open.shared.queueBytesMax()))
                        .orElse(null),
                one -> release(keys.id(), one));
    }

    /**
     * Adds a listener for human-readable reports that a document's changes cannot be stored or sent, that its stored
     * content is damaged, or that edits are missing. Each reason is reported once per document.
     * Without a listener, the reports are logged as warnings through
     * {@link System#getLogger}.
     *
     * @param listener called on any thread while the document is locked; it must not block or use a document
     */
    public Documents onProblem(Consumer<? super String> listener) {
        open.listeners.add(listener);
        return this;
    }

    /** Returns a document that is open on a peer. */
    static Optional<TopicDocument> find(ProtocolHost host, DocumentKeys keys) {
        return host.findProtocol(PeerState.class).map(state -> state.documents.get(keys.id()));
    }

    /** Releases one reference, and returns whether it was the last. */
    private boolean release(Bytes id, TopicDocument document) {
        TopicDocument present =
                open.documents.computeIfPresent(id, (any, one) -> one == document && one.release() ? null : one);
        return present != document;
    }

    /** Handles an incoming synchronization stream. */
    private void answer(Stream stream) {
        TopicDocument document = requestedDocument(stream);
        if (document == null) {
            return;
        }
        try {
            document.sync().answer(stream);
        } catch (PeerException | MalformedUpdate gone) {
            // The initiator retries, or queries another peer.
            host.incrementCounter("documents-not-compared");
        }
    }

    private void answerEphemeral(Stream stream) {
        TopicDocument document = requestedDocument(stream);
        if (document != null) {
            stream.timeout(Duration.ZERO);
            document.answerEphemeral(stream);
        }
    }

    private @Nullable TopicDocument requestedDocument(Stream stream) {
        stream.timeout(TopicDocument.EXCHANGE_TIMEOUT);
        TopicDocument document = open.documents.get(Bytes.wrap(stream.readExactly(DocumentKeys.ID_BYTES)));
        if (document == null) {
            stream.reset();
        }
        return document;
    }
}
