package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.documents.commits.CommitDocuments;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.internal.spaces.sync.Administration;
import dev.starling.internal.spaces.sync.Session;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.transfer.Code;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The spaces of a peer. They are kept in its store and resume when {@link #on} is first called, so the peer needs the same identity in each
 * run. Without a store, they last until the peer closes. This class is thread-safe.
 */
public final class Spaces {
    /** The id of the protocol between the members of a space. */
    public static final String PROTOCOL = "/starling/spaces/1.0.0";

    private static final int UNHEARD_MAX = 100;
    private static final Duration LOAD_TIMEOUT = Duration.ofHours(1);
    static final Duration STORE_TIMEOUT = Duration.ofMinutes(1);

    private record Keeping(Predicate<? super PeerId> from, long bytesMax) {}

    private final class Registration implements HostProtocol {
        Spaces spaces() {
            return Spaces.this;
        }

        @Override
        public void connected(PeerId other) {
            // Members are found through the seeds, so a new connection to one may end an outage.
            if (host.isBootstrapPeer(other)) {
                running.forEach(space -> space.driver.later(space.driver.links::hurry));
            }
        }

        @Override
        public void end() {
            running.forEach(space -> space.driver.end(/* deleted= */ false));
        }
    }

    private final Peer peer;
    private final ProtocolHost host;
    private final CommitDocuments.Opener opener;
    private final SpaceIndex index;
    private final SharedHeap heap;
    private final Pending<Boolean> loaded;
    private final List<Consumer<? super String>> problemListeners = new CopyOnWriteArrayList<>();
    /** The first reports that had no listener, such as those from loading. */
    private final Queue<String> unheard = new LinkedBlockingQueue<>(UNHEARD_MAX);

    private volatile Keeping keeping = new Keeping(anybody -> false, 0);

    /** Guards itself. A space is here from the start of its loading. */
    private final Map<Bytes, Pending<Space>> spaces = new TreeMap<>();

    private final List<Space> running = new CopyOnWriteArrayList<>();

    private Spaces(Peer peer, ProtocolHost host) {
        this.peer = peer;
        this.host = host;
        opener = CommitDocuments.FACTORY.on(peer, host);
        index = new SpaceIndex(host);
        heap = new SharedHeap(InternalHost.of(host).budgets().heapBytes());
        loaded = host.pending();
    }

    /** Returns the spaces of a peer. The first call loads those in its store, which blocks, and starts to replicate them. */
    public static Spaces on(Peer peer) {
        ProtocolHost host = ProtocolHost.of(peer);
        Spaces spaces =
                host.findProtocol(Registration.class).map(Registration::spaces).orElse(null);
        if (spaces == null) {
            // Creating and loading wait, which must not happen inside the monitor.
            Spaces made = new Spaces(peer, host);
            spaces = register(made);
            if (spaces == made) {
                made.load();
            }
        }
        var unused = spaces.loaded.await(LOAD_TIMEOUT);
        return spaces;
    }

    private static synchronized Spaces register(Spaces made) {
        return made.host
                .findProtocol(Registration.class)
                .map(Registration::spaces)
                .orElseGet(() -> {
                    made.host.add(made.new Registration());
                    return made;
                });
    }

    private void load() {
        try {
            index.load(this::report, this::open);
            InternalHost.of(host).inFlight().ignore(PROTOCOL);
            peer.handle(PROTOCOL, this::serve);
            peer.handle(FileProtocol.ID, this::serveFiles);
            loaded.complete(true);
        } catch (RuntimeException failed) {
            loaded.completeExceptionally(failed);
            throw failed;
        }
    }

    /** Returns the running space with this id, and loads or starts it if necessary. */
    private Space open(Bytes id, long quota) {
        Pending<Space> own = host.pending();
        Pending<Space> shared;
        synchronized (spaces) {
            shared = spaces.computeIfAbsent(id, any -> own);
        }
        if (shared.equals(own)) {
            try {

                Space space = new Space(new SpaceDriver(peer, opener, id, heap.new Share(), quota, this::report));
                running.add(space);
                space.driver.start();
                own.complete(space);
            } catch (RuntimeException failed) {
                own.completeExceptionally(failed);
                throw failed;
            }
        }
        return shared.await(LOAD_TIMEOUT).orElseThrow();
    }

    /** Like {@link #open}, and lists the space in the store first, so that no stored space is ever unlisted. */
    private Space add(Bytes id, long quota) {
        index.add(id, quota);
        return open(id, quota);
    }

    /**
     * Creates a space with this device as its administrator, and blocks until the store has it. See also {@link Space#recoveryLink}.
     *
     * @param ownName the name under which the others see this device's person
     * @throws IllegalArgumentException if a name is blank or has more than 200 characters
     * @throws PeerException with {@code STORAGE} if the peer has a store that cannot be written
     */
    public Space create(String name, String ownName) {
        Space.requireName(name);
        Space.requireName(ownName);
        Identity recoveryKey = Identity.generate(opener.random());
        Space space = add(Administration.found(recoveryKey).id(), SpaceIndex.UNLIMITED);
        space.found(recoveryKey, name, ownName);
        if (host.store().isPresent() && !space.driver.awaitStored(STORE_TIMEOUT)) {
            discard(space);
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the space was not created, because the store cannot be written; check the disk and its free space");
        }
        return space;
    }

    /**
     * Joins a space, and blocks until this device has its key and its content, also in its store. It is safe to call this again after a failure or a crash.
     *
     * @param invitation a {@linkplain Invitation#link link} or a {@linkplain Invitation#code code}
     * @throws IllegalArgumentException if the text is neither
     * @throws PeerException with {@code NOT_FOUND} if the invitation has expired, was withdrawn or is used up; with {@code TIMEOUT}, and a
     *     message that says what is missing; with {@code PROTOCOL} if the code is wrong; or with {@code STORAGE}
     */
    public Space join(String invitation, Duration timeout) {
        return join(invitation, List.of(), timeout);
    }

    /**
     * Like {@link #join(String, Duration)}, and also asks members that the link does not name. An old recovery link may need that.
     *
     * @param members addresses that end with a peer id, or only such ids
     */
    public Space join(String invitation, List<Multiaddr> members, Duration timeout) {
        long startNs = host.eventLoop().nowNs();
        Link link = Link.parse(
                Link.isLink(invitation) ? invitation : Codes.redeem(peer, Code.parseUserInput(invitation), timeout));
        Space space = add(link.space(), SpaceIndex.UNLIMITED);
        try {
            new Joining(space.driver, link.alsoAt(members))
                    .run(timeout.minusNanos(host.eventLoop().nowNs() - startNs));
        } finally {
            discardIfEmpty(space);
        }
        return space;
    }

    /** Returns the spaces that this device is or was a member of, ordered by id. */
    public List<Space> list() {
        List<Space> present = new ArrayList<>(running);
        present.removeIf(Spaces::isEmpty);
        present.sort(Comparator.comparing(Space::id));
        return present;
    }

    private static boolean isEmpty(Space space) {
        return space.driver.read(() -> space.driver.replica.log().entries().isEmpty());
    }

    /**
     * Deletes a space from this device, and blocks until that is durable. The other members keep it, and this device stays in their list
     * unless it has {@linkplain Space#remove(Member) left} and a replica has confirmed that.
     *
     * @throws PeerException with {@code STORAGE} if the space cannot be read, or the deletion cannot be written
     */
    public void delete(Space space) {
        space.driver.requireRead();
        if (running.contains(space)) {
            space.driver.files.delete();
        }
        discard(space);
        Pending<Boolean> durable = host.pending();
        host.store().ifPresentOrElse(store -> store.whenDurable(durable::complete), () -> durable.complete(true));
        if (!durable.await(STORE_TIMEOUT).orElse(false)) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "the space may not be deleted, because the store cannot be written");
        }
    }

    private void discard(Space space) {
        if (running.remove(space)) {
            Bytes id = space.driver.replica.log().space();
            space.driver.end(/* deleted= */ true);
            index.remove(id);
            synchronized (spaces) {
                spaces.remove(id);
            }
        }
    }

    private void discardIfEmpty(Space space) {
        if (isEmpty(space) && space.driver.isRead()) {
            discard(space);
        }
    }

    /**
     * Makes this peer a keeper for the spaces of some peers. It takes such a space when one of them calls, after an administrator has
     * {@linkplain Space#addKeeper added} it, and from then on serves all members. It keeps the spaces that it has, whatever the condition is later.
     *
     * @param from decides on a handler thread whether a peer may bring a new space
     * @param bytesMax the quota of each space that it keeps, with its files; the commits of all spaces take at most a quarter of the heap
     * @throws IllegalArgumentException if the quota is not positive
     */
    public Spaces keep(Predicate<? super PeerId> from, long bytesMax) {
        if (bytesMax <= 0) {
            throw new IllegalArgumentException("a keeper's quota must be positive, not " + bytesMax);
        }
        long quota = Math.min(bytesMax, SpaceIndex.UNLIMITED - 1);
        keeping = new Keeping(Objects.requireNonNull(from, "from"), quota);
        for (Space space : running) {
            if (index.changeQuota(space.driver.replica.log().space(), quota)) {
                space.driver.setQuota(quota);
            }
        }
        return this;
    }

    private void serve(Stream stream) {
        stream.timeout(SpaceLinks.CALL_TIMEOUT);
        try {
            Bytes id = Bytes.wrap(stream.readExactly(Wire.ID_BYTES));
            PeerId caller = stream.connection().remote();
            Bytes device = SpaceDriver.deviceOf(caller).orElse(null);
            Space space = running.stream()
                    .filter(present -> present.driver.replica.log().space().equals(id))
                    .findFirst()
                    .orElse(null);
            Keeping terms = keeping;
            boolean isNew = space == null && device != null && terms.from().test(caller);
            space = isNew ? add(id, terms.bytesMax()) : space;
            if (space == null || device == null) {
                SpaceLinks.write(stream, Session.unknownSpace());
                return;
            }
            try {
                var unused = space.driver.links.run(stream, device, /* calling= */ false);
            } finally {
                if (isNew) {
                    discardIfEmpty(space);
                }
            }
        } catch (PeerException gone) {
            // The caller tries again.
        }
    }

    private void serveFiles(Stream stream) {
        stream.timeout(SpaceLinks.CALL_TIMEOUT);
        try {
            Bytes id = Bytes.wrap(stream.readExactly(Wire.ID_BYTES));
            Optional<Bytes> device = SpaceDriver.deviceOf(stream.connection().remote());
            for (Space space : running) {
                if (device.isPresent() && space.driver.replica.log().space().equals(id)) {
                    space.driver.files.server.serve(stream, device.get());
                    return;
                }
            }
        } catch (PeerException refusedOrGone) {
            // The caller turns to another member.
        }
        stream.reset();
    }

    /**
     * Adds a listener for human-readable reports that a space cannot be stored, is damaged, has reached a quota or has withdrawn changes. Without
     * a listener, the reports are logged as warnings through {@link System#getLogger}. The first listener also gets those, such as the ones from loading.
     *
     * @param listener called on any thread while a space is locked; it must not block or use a space
     */
    public Spaces onProblem(Consumer<? super String> listener) {
        problemListeners.add(Objects.requireNonNull(listener, "listener"));
        for (String problem = unheard.poll(); problem != null; problem = unheard.poll()) {
            report(problem);
        }
        return this;
    }

    private void report(String problem) {
        if (problemListeners.isEmpty()) {
            System.getLogger(Spaces.class.getName()).log(System.Logger.Level.WARNING, problem);
            var unused = unheard.offer(problem);
        }
        for (Consumer<? super String> listener : problemListeners) {
            try {
                listener.accept(problem);
            } catch (RuntimeException thrown) {
                InternalHost.of(host).handlerFailed("a listener of Spaces.onProblem", thrown);
            }
        }
    }
}
