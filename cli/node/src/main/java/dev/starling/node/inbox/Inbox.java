package dev.starling.node.inbox;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.Registration;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Progress;
import dev.starling.transfer.Store;
import dev.starling.transfer.StreamTransfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A folder that receives the files of {@link Delivery deliveries}. A transfer appears in it only when it is complete, under a name that
 * was free. The caller decides who may send, and passes their streams to {@link #serve}. This class is thread-safe.
 */
public final class Inbox {
    /** The service of an inbox for all contacts. */
    public static final String SERVICE = "starling/inbox";

    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(5);
    private static final Duration REPLACEMENT_WAIT = Duration.ofSeconds(10);

    /**
     * A saved transfer.
     *
     * @param kept the bytes that earlier attempts had transferred
     */
    public record Arrival(PeerId sender, Listing listing, Path path, long kept, List<String> omissions) {}

    /** The events of an inbox. They are reported on the threads of the streams. All text in a listing is untrusted. */
    public interface Listener {
        /** Called before the first piece. It may refuse the transfer by throwing a {@link PeerException} with {@code STORAGE}. */
        void accepted(PeerId sender, Listing listing);

        /** Called before the sender is told. If the process ends during this call, it is repeated when the sender returns. */
        void saved(Arrival arrival);

        /** Called when a sender has received the confirmation of a saved transfer. */
        default void confirmed(PeerId sender) {}

        /**
         * Called when an attempt has ended without saving the transfer.
         *
         * @param resumable whether the sender will try again by itself
         */
        void failed(PeerId sender, String name, String reason, boolean resumable);

        void note(String sentence);
    }

    /** One stream's attempt at a delivery. */
    private record Attempt(
            PeerId sender,
            Bytes id,
            Listing listing,
            StagingArea staging,
            StagedTransfer staged,
            Stream stream,
            StreamTransfer transfer,
            Pending<Boolean> ended) {}

    private final World world;
    private final InboxFolder folder;
    private final Receipts receipts;
    private final Listener listener;
    private final InboxLimits limits;
    private final Map<PeerId, Integer> streams = new ConcurrentHashMap<>();

    /** Guards the fields below, and the folder against changes while it is measured. */
    private final Lock lock;

    private final Map<StagedTransfer, Attempt> running = new LinkedHashMap<>();
    private final Map<StagedTransfer, Long> reserved = new LinkedHashMap<>();
    private boolean single;
    private Optional<String> fixedName = Optional.empty();
    private boolean hasSaved;

    /** While this is false, the periodic cleanup leaves the disk alone. */
    private boolean mayHavePartials = true;

    private volatile @Nullable StreamTransfer latest;

    /**
     * Opens an inbox, and creates its folder if necessary.
     *
     * @param profileData the folder in which the profile stores its data
     * @param bytesMax the limit for everything in the folder, or {@link #UNLIMITED}
     * @throws PeerException with {@code STORAGE} if the folder cannot be used
     */
    public Inbox(World world, Path profileData, Path folder, long bytesMax, Listener listener) {
        this.world = world;
        this.listener = listener;
        lock = world.newLock();
        receipts = new Receipts(profileData);
        limits = new InboxLimits(world, listener::note);
        this.folder = new InboxFolder(folder, profileData, bytesMax, listener::note, limits::report);
        try {
            FileSync.createFolders(folder);
            this.folder.removeAbandoned(Set.of(), world.clock().instant(), sender -> true);
            if (bytesMax != UNLIMITED && status().usedBytes() >= bytesMax) {
                listener.note("the inbox " + folder + " is already full, because everything in it counts towards its"
                        + " limit; move files out of it, or raise the limit with 'starling up --inbox-limit SIZE'");
            }
        } catch (IOException e) {
            String problem = Files.isRegularFile(folder) ? "it is a file" : FileProblems.text(e);
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot receive files in " + folder + ": " + problem + "; name a folder that you can write to",
                    e);
        }
    }

    /**
     * Makes this inbox save only one transfer. Call this before {@link #serve}.
     *
     * @param name the name to save it under instead of the sender's
     */
    public Inbox single(Optional<String> name) {
        single = true;
        fixedName = name;
        return this;
    }

    /** Measures the folder, which blocks on the disk. A folder that cannot be used is reported in the result. */
    public InboxStatus status() {
        return folder.status(locked(() -> Set.copyOf(running.keySet())));
    }

    /** Returns the unfinished transfers without measuring the rest of the folder, or none if it cannot be read. */
    public List<PartialTransfer> partials() {
        try {
            return folder.locate().partials(locked(() -> Set.copyOf(running.keySet())));
        } catch (IOException unavailable) {
            return List.of();
        }
    }

    /**
     * Receives from all contacts until the result is closed. Meanwhile, it removes the unfinished transfers that expire, and those
     * of removed contacts.
     *
     * @param contacts returns the current contacts, and is called from any thread
     * @throws PeerException with {@code UNSUPPORTED} if the profile already has an inbox
     */
    public Subscription serveContacts(ContactNetwork network, Supplier<Contacts> contacts) {
        return serveContacts(network, contacts, List.of(ContactNetwork.ANY_CONTACT));
    }

    /** Like {@link #serveContacts(ContactNetwork, Supplier)}, for the contacts that an allow-list names. */
    public Subscription serveContacts(ContactNetwork network, Supplier<Contacts> contacts, List<String> allowed) {
        limits.countIn(network);
        Subscription service = network.serve(SERVICE, allowed, this::serve);
        Pending<Boolean> closed = world.pending();
        world.spawn("inbox cleanup", () -> {
            // An editor can leave the file empty for a moment, so a removal counts only in its second round.
            Predicate<PeerId> before = mayBeContact(contacts.get());
            while (closed.await(CLEANUP_INTERVAL).isEmpty()) {
                Predicate<PeerId> now = mayBeContact(contacts.get());
                cleanUp(before.or(now));
                before = now;
            }
        });
        return Registration.of(service::drain, () -> {
            closed.complete(true);
            service.close();
        });
    }

    private static Predicate<PeerId> mayBeContact(Contacts contacts) {
        return peer -> !contacts.isComplete() || contacts.nameOf(peer).isPresent();
    }

    private void cleanUp(Predicate<PeerId> maySend) {
        lock.lock();
        try {
            mayHavePartials = mayHavePartials
                    && folder.removeAbandoned(running.keySet(), world.clock().instant(), maySend);
        } catch (IOException unavailable) {
            // The status shows the problem, and the next round tries again.
        } finally {
            lock.unlock();
        }
    }

    /** Returns the progress of the transfer that was accepted last. */
    public Progress progress() {
        StreamTransfer transfer = latest;
        return transfer == null ? new Progress(0, 0, 0, "", 0, 0) : transfer.progress();
    }

    /** Serves one stream of an authenticated sender that is allowed to send, and blocks until it has ended. */
    public void serve(PeerId sender, Stream stream) {
        try {
            if (streams.merge(sender, 1, Integer::sum) > InboxLimits.STREAMS_PER_SENDER_MAX) {
                limits.report(InboxLimits.STREAMS);
                stream.reset();
                return;
            }
            try (StreamTransfer transfer = StreamTransfer.on(world, stream)) {
                serve(sender, stream, transfer);
            }
        } finally {
            streams.computeIfPresent(sender, (same, count) -> count == 1 ? null : count - 1);
        }
    }

    private void serve(PeerId sender, Stream stream, StreamTransfer transfer) {
        String name = "a transfer";
        Path place = folder.path();
        try {
            Listing listing = transfer.awaitListing();
            name = listing.name();
            StagingArea staging = locked(folder::open);
            place = staging.inbox();
            StagedTransfer staged = locked(() -> staging.stage(sender, listing));
            receive(new Attempt(
                    sender, transfer.awaitId(), listing, staging, staged, stream, transfer, world.pending()));
            if (transfer.confirm()) {
                listener.confirmed(sender);
            }
        } catch (PeerException e) {
            String reason = String.valueOf(e.getMessage());
            if (e.code() == PeerException.Code.BUSY) {
                transfer.refuse(/* later= */ true, reason);
                return;
            }
            if (isFinal(e)) {
                // The sender does not learn local paths.
                transfer.refuse(
                        /* later= */ false,
                        e.getCause() instanceof IOException cause
                                ? "the transfer cannot be stored there: " + FileProblems.text(cause)
                                : reason.replace(place.toString(), "INBOX"));
            }
            listener.failed(sender, name, reason, /* resumable= */ !isFinal(e));
        }
    }

    /** Returns when the delivery is in the inbox. */
    private void receive(Attempt attempt) {
        replaceEarlier(attempt);
        locked(() -> claim(attempt));
        try {
            Optional<Store> store = locked(() -> admit(attempt));
            if (store.isPresent()) {
                latest = attempt.transfer();
                listener.accepted(attempt.sender(), attempt.listing());
                save(attempt, store.get());
                locked(() -> commit(
                        attempt, attempt.id(), attempt.transfer().progress().resumed()));
            }
        } finally {
            release(attempt);
        }
    }

    /** No sender returns by itself after a final failure, and its pieces may be outdated or may have filled the disk. */
    private void save(Attempt attempt, Store store) {
        StagedTransfer staged = attempt.staged();
        try {
            attempt.transfer().save(store, listener::note);
        } catch (PeerException e) {
            if (Subcode.INCOMPLETE.is(e)) {
                // The rest is saved, and the arrival names what it lacks.
                return;
            }
            if (e.code() == PeerException.Code.STORAGE && Files.notExists(staged.folder())) {
                throw new PeerException(
                        PeerException.Code.BUSY, "its inbox was moved or emptied during the transfer", e);
            }
            if (isFinal(e) && locked(() -> !staged.hasCompleteData() && discard(staged))) {
                listener.note("removed the received part of \"" + StagedTransfer.label(attempt.listing()) + "\"");
            }
            throw e;
        }
    }

    private static boolean isFinal(PeerException failure) {
        return switch (failure.code()) {
            case STORAGE, PROTOCOL, TOO_LARGE -> true;
            default -> false;
        };
    }

    /** A sender reconnects as soon as it notices a failure, which may be before this side does. */
    private void replaceEarlier(Attempt attempt) {
        locked(() -> Optional.ofNullable(running.get(attempt.staged())))
                .filter(earlier -> earlier.id().equals(attempt.id()))
                .ifPresent(earlier -> {
                    earlier.stream().reset();
                    earlier.ended().await(REPLACEMENT_WAIT);
                });
    }

    private boolean claim(Attempt attempt) {
        long ofSender = running.values().stream()
                .filter(other -> other.sender().equals(attempt.sender()))
                .count();
        boolean conflicts = running.containsKey(attempt.staged()) || (single && ofSender > 0);
        if (conflicts || ofSender >= InboxLimits.TRANSFERS_PER_SENDER_MAX) {
            if (!conflicts) {
                limits.report(InboxLimits.TRANSFERS);
            }
            throw new PeerException(PeerException.Code.BUSY, "it is receiving other files from you");
        }
        running.put(attempt.staged(), attempt);
        return true;
    }

    /** Returns the store for the pieces, or empty if the delivery has been saved before. */
    private Optional<Store> admit(Attempt attempt) throws IOException {
        StagedTransfer staged = attempt.staged();
        Optional<Bytes> interrupted = staged.completeDelivery();
        if (interrupted.equals(Optional.of(attempt.id())) || (interrupted.isPresent() && staged.hasCompleteData())) {
            requireCapacity();
            commit(attempt, interrupted.get(), attempt.listing().bytes());
        } else if (interrupted.isPresent()) {
            receipts.add(attempt.sender(), interrupted.get());
            staged.discard();
        } else if (receipts.contains(attempt.sender(), attempt.id())) {
            listener.note("\"" + attempt.listing().name() + "\" had already arrived, and is not saved again");
        }
        if (receipts.contains(attempt.sender(), attempt.id())) {
            return Optional.empty();
        }
        requireCapacity();
        folder.removeAbandoned(running.keySet(), world.clock().instant(), sender -> true);
        long bytes = InboxSpace.sizeOf(attempt.listing());
        var origin = new StagedTransfer.Origin(attempt.sender(), StagedTransfer.label(attempt.listing()));
        folder.makeRoom(staged, origin, bytes, running.keySet(), reserved);
        reserved.put(staged, bytes);
        mayHavePartials = true;
        return Optional.of(staged.begin(attempt.id(), attempt.staging().tag(), origin));
    }

    private void requireCapacity() {
        if (single && hasSaved) {
            throw new PeerException(PeerException.Code.BUSY, "its command has already received other files");
        }
    }

    private boolean commit(Attempt attempt, Bytes id, long kept) throws IOException {
        String offered = attempt.listing().name();
        Path inbox = attempt.staging().inbox();
        Path path = attempt.staged()
                .publish(fixedName
                        .map(name -> DownloadFolder.at(inbox.resolve(name)))
                        .orElseGet(() -> DownloadFolder.of(inbox, offered)));
        reserved.remove(attempt.staged());
        receipts.add(attempt.sender(), id);
        hasSaved = true;
        String name = String.valueOf(path.getFileName());
        if (!name.equals(fixedName.orElse(offered))) {
            listener.note("\"" + offered + "\" is saved as \"" + name + "\"");
        }
        listener.saved(new Arrival(
                attempt.sender(),
                attempt.listing(),
                path,
                kept,
                attempt.transfer().omissions()));
        discard(attempt.staged());
        return true;
    }

    private void release(Attempt attempt) {
        lock.lock();
        try {
            running.remove(attempt.staged());
            reserved.remove(attempt.staged());
            if (Files.exists(attempt.staged().folder()) && !attempt.staged().hasProgress()) {
                discard(attempt.staged());
            }
        } catch (IOException unknown) {
            // The folder stays until it expires.
        } finally {
            lock.unlock();
            attempt.ended().complete(true);
        }
    }

    private boolean discard(StagedTransfer staged) {
        try {
            staged.discard();
            return true;
        } catch (IOException e) {
            listener.note("cannot remove " + staged.folder() + ": " + FileProblems.text(e));
            return false;
        }
    }

    /** A step that uses the disk. */
    private interface Step<T> {
        T run() throws IOException;
    }

    private <T> T locked(Step<T> step) {
        lock.lock();
        try {
            return step.run();
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot store files in " + folder.path() + ": " + FileProblems.text(e),
                    e);
        } finally {
            lock.unlock();
        }
    }
}
