package dev.starling.internal.store.state;

import dev.starling.core.Env;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.host.store.AtomicFile;
import dev.starling.internal.host.store.LateLoad;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads stored content, and repeats a failed read for a {@link LateLoad}. After the first read, only the store's thread uses it,
 * except for {@link #deliverTo} and the receiver's confirmation.
 */
final class RetriedRead<T> {
    /** The time for which a replacement waits, so that a file with a permanent error does not stop writes forever. */
    private static final long HOLD_NS = 120_000_000_000L;

    private static final Backoff RETRIES = StoreSettings.DEFAULT.retries();

    interface Reader<T> {
        T read() throws IOException;
    }

    private final Reader<T> reader;
    private volatile @Nullable LateLoad<T> receiver;
    /** Whether the disk may have content that its user lacks. */
    private volatile boolean missed;

    private boolean delivered;
    private boolean overdue;
    private long holdUntilNs = Env.NEVER;
    private long retryAtNs = Env.NEVER;
    private int attempts;

    RetriedRead(Reader<T> reader) {
        this.reader = reader;
    }

    /** Makes the first attempt. */
    T read() throws IOException {
        missed = true;
        T content = reader.read();
        missed = false;
        return content;
    }

    /** Records that the first attempt, which the caller has made itself, has failed. */
    void markMissed() {
        missed = true;
    }

    /** Sets the receiver, and returns whether there is something to read for it. */
    boolean deliverTo(LateLoad<T> to) {
        receiver = to;
        return missed;
    }

    /**
     * Reads again if that is due.
     *
     * @param atOnce whether to ignore the backoff, because the disk may just have recovered
     */
    void retry(long nowNs, boolean atOnce) {
        LateLoad<T> to = receiver;
        if (!missed || to == null) {
            return;
        }
        if (retryAtNs == Env.NEVER) {
            holdUntilNs = nowNs + HOLD_NS;
        } else if (nowNs < retryAtNs && !atOnce) {
            return;
        }
        retryAtNs = nowNs + RETRIES.delayNs(++attempts);
        if (!delivered) {
            try {
                T content = reader.read();
                delivered = true;
                holdUntilNs = nowNs + HOLD_NS;
                to.merge(content, () -> missed = false);
            } catch (IOException alreadyReported) {
                // The next attempt has been scheduled.
            }
        }
        overdue = nowNs >= holdUntilNs;
    }

    /** Returns the time of the next attempt, or {@link Env#NEVER}. */
    long wakeAtNs() {
        return missed ? retryAtNs : Env.NEVER;
    }

    /** Returns whether a replacement of the content must wait. */
    boolean holdsWrites() {
        return missed && receiver != null && !overdue;
    }

    /** Prepares a replacement. A file whose content has not been merged is kept under another name. */
    void preserve(AtomicFile file, Consumer<? super String> warnings) throws IOException {
        if (missed) {
            file.keepUnread(warnings);
            missed = false;
        }
    }
}
