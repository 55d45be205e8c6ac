package dev.starling.spaces;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Tracks on which disks the changes are that this device had when the receipt was issued. This class is thread-safe. */
public final class Receipt {
    /**
     * Where the changes are durable. A replica without a store counts nowhere.
     *
     * @param saved whether they are on this device's disk
     * @param keepers the keepers that have confirmed them to this device, and for {@link Space#receipt} also have each file in them that this device has added
     * @param devices the other devices of persons that have confirmed them to this device, or to a keeper or member that it has met
     *     since; these may lack the files
     */
    public record Progress(boolean saved, Set<PeerId> keepers, Set<PeerId> devices) {
        /** Returns whether a keeper has the changes, so that they reach the others even if this device goes offline. */
        public boolean kept() {
            return !keepers.isEmpty();
        }
    }

    private final SpaceDriver driver;
    private final long version;
    private final long mark;
    private final boolean withFiles;

    Receipt(SpaceDriver driver, long version, long mark, boolean withFiles) {
        this.driver = driver;
        this.version = version;
        this.mark = mark;
        this.withFiles = withFiles;
    }

    /** Returns the present state. */
    public Progress progress() {
        return driver.read(() -> driver.progress(version, mark, withFiles));
    }

    /** Calls a listener on a handler thread whenever more is confirmed, starting with what is confirmed already. */
    public Subscription onProgress(Consumer<? super Progress> listener) {
        AtomicReference<Progress> last = new AtomicReference<>(new Progress(false, Set.of(), Set.of()));
        return driver.watch("receipt", () -> {
            Progress now = progress();
            if (!last.getAndSet(now).equals(now)) {
                listener.accept(now);
            }
        });
    }

    /** Blocks until a condition holds, such as {@code Progress::kept}. Returns false after the timeout, or when the peer closes. */
    public boolean await(Predicate<? super Progress> condition, Duration timeout) {
        return driver.await(() -> condition.test(driver.progress(version, mark, withFiles)), timeout);
    }

    /** Blocks until the changes are on the disk of a keeper or another device. Returns false after the timeout. */
    public boolean awaitConfirmed(Duration timeout) {
        return await(progress -> progress.kept() || !progress.devices().isEmpty(), timeout);
    }
}
