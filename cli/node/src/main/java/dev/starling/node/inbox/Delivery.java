package dev.starling.node.inbox;

import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.host.ContactNetwork;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Progress;
import dev.starling.transfer.StreamTransfer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sends files to a contact's {@link Inbox}. It waits while the contact is offline or not receiving, and resumes after interruptions. */
public final class Delivery {
    private static final Backoff RETRIES =
            Backoff.of(Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofSeconds(2));

    /** The number of consecutive accepted attempts that may end without a new piece, as on a relay with a small data limit. */
    private static final int FRUITLESS_MAX = 8;

    /** The situations in which a delivery waits. */
    public enum Wait {
        /** The contact cannot be reached. */
        OFFLINE,
        /** The contact is online, but has no inbox for this sender. */
        NOT_RECEIVING,
        /** The contact's inbox is occupied with other transfers, or this profile's host does not respond. */
        BUSY,
        /** The connection has broken during the transfer. */
        INTERRUPTED
    }

    /** The events of a delivery. They are reported on the thread that runs it. */
    public interface Listener {
        /** Called when the situation changes, and not for each attempt. */
        void waiting(Wait why, String detail);

        void note(String sentence);

        /**
         * Called once the receiver has the files on its disk. Until this returns, repeating the delivery sends nothing.
         *
         * @param earlier whether they had arrived before this run
         */
        void delivered(boolean earlier);

        /** Called before {@link #delivered} if the receiver's copy lacks entries. */
        default void omitted(List<String> entries) {
            entries.forEach(entry -> note("left out: " + entry));
        }
    }

    private final World world;
    private final Path profileData;
    private final ContactLink receiver;
    private final Contents contents;
    private final Listener listener;
    private volatile @Nullable StreamTransfer attempt;
    private @Nullable Wait reported;
    private boolean accepted;

    /**
     * Creates a delivery without starting it.
     *
     * @param profileData the folder in which the profile stores its data
     */
    public Delivery(World world, Path profileData, ContactLink receiver, Contents contents, Listener listener) {
        this.world = world;
        this.profileData = profileData;
        this.receiver = receiver;
        this.contents = contents;
        this.listener = listener;
    }

    /**
     * Blocks until the receiver has saved the files.
     *
     * @param waitMax the longest time for which the delivery may wait without progress, or empty for no limit
     * @throws PeerException with {@code TIMEOUT} after that time, or with another code if waiting would not help
     */
    public void run(Optional<Duration> waitMax) {
        try (DeliveryId id = new DeliveryId(profileData, receiver.peer(), contents, world.random(), listener::note)) {
            Duration since = world.elapsed();
            int fruitless = 0;
            for (int failures = 1; ; failures++) {
                attempt = null;
                try {
                    boolean transferred = attempt(id);
                    listener.delivered(!transferred && !accepted);
                    id.forget();
                    return;
                } catch (PeerException failure) {
                    Wait why = classify(failure);
                    Progress reached = progress();
                    if (reached.done() > reached.resumed()) {
                        since = world.elapsed();
                        fruitless = 0;
                        failures = 1;
                    } else if (reached.receivers() > 0 && ++fruitless == FRUITLESS_MAX) {
                        throw new PeerException(
                                failure.code(),
                                "the connection to " + receiver.name() + " broke " + FRUITLESS_MAX
                                        + " times in a row without progress (" + failure.getMessage() + ")",
                                failure);
                    }
                    if (reached.receivers() > 0) {
                        accepted = true;
                        reported = null;
                    }
                    if (why != reported) {
                        reported = why;
                        listener.waiting(why, String.valueOf(failure.getMessage()));
                    }
                    requireTimeLeft(waitMax, world.elapsed().minus(since), failure);
                }
                world.sleep(Duration.ofNanos(RETRIES.delayNs(failures)));
            }
        }
    }

    private void requireTimeLeft(Optional<Duration> waitMax, Duration waited, PeerException failure) {
        if (waitMax.isPresent() && waited.compareTo(waitMax.get()) >= 0) {
            throw new PeerException(
                    PeerException.Code.TIMEOUT, receiver.name() + " has not received the files in time", failure);
        }
    }

    private boolean attempt(DeliveryId id) {
        try (StreamTransfer transfer = StreamTransfer.on(world, receiver.open(Inbox.SERVICE))) {
            attempt = transfer;
            requireUnchanged();
            try {
                return transfer.send(contents, id.bytes());
            } catch (PeerException e) {
                if (!Subcode.INCOMPLETE.is(e)) {
                    throw e;
                }
                listener.omitted(transfer.omissions());
                return transfer.progress().receivers() > 0;
            }
        }
    }

    private void requireUnchanged() {
        contents.changed().ifPresent(what -> {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    what + ": it has changed since the command began; send it again when it no longer changes");
        });
    }

    /** Returns the reason to wait, or throws if another attempt would fail in the same way. */
    private Wait classify(PeerException failure) {
        return switch (failure.code()) {
            case NOT_FOUND -> Wait.NOT_RECEIVING;
            case BUSY -> Wait.BUSY;
            case STORAGE -> {
                requireUnchanged();
                throw new PeerException(
                        failure.code(), receiver.name() + " has refused the files: " + failure.getMessage(), failure);
            }
            case LIMITED ->
                throw new PeerException(
                        failure.code(),
                        receiver.name() + " is reachable only through a relay whose data limit is too low; use one"
                                + " without limits, such as 'starling seed --all'",
                        failure);
            case UNKNOWN_PEER, PROTOCOL, TOO_LARGE, INTERRUPTED -> throw failure;
            default -> ContactNetwork.isLocal(failure) ? Wait.BUSY : attempt == null ? Wait.OFFLINE : Wait.INTERRUPTED;
        };
    }

    /** Returns the progress of the current attempt. It has no receivers while the delivery waits. Thread-safe. */
    public Progress progress() {
        StreamTransfer current = attempt;
        return current == null ? new Progress(contents.listing().bytes(), 0, 0, "", 0, 0) : current.progress();
    }
}
