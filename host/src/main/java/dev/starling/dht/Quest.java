package dev.starling.dht;

import dev.starling.kad.KadNews;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Something that the network was asked for. Safe to use from any thread.
 *
 * @param <T> what comes of it
 */
public final class Quest<T> {
    private final Pending<T> result;
    private final Runnable giveUp;
    private final List<KadNews> past = new ArrayList<>();
    private final List<Consumer<? super KadNews>> listeners = new ArrayList<>();

    Quest(Pending<T> result, Runnable giveUp) {
        this.result = result;
        this.giveUp = giveUp;
    }

    /** What comes of it; fails with the reason, such as {@code NOT_FOUND}. */
    public Pending<T> result() {
        return result;
    }

    /**
     * Tells of what happens meanwhile: who was heard, what was found. What has happened before is told at once; the rest on the peer's
     * loop, so the listener must not block. One that throws there ends the search.
     */
    public Quest<T> onNews(Consumer<? super KadNews> listener) {
        synchronized (past) {
            past.forEach(listener);
            listeners.add(listener);
        }
        return this;
    }

    void tell(KadNews news) {
        synchronized (past) {
            past.add(news);
            try {
                listeners.forEach(listener -> listener.accept(news));
            } catch (RuntimeException e) {
                listeners.clear();
                if (result.fail(new PeerException(
                        PeerException.Code.CLOSED, "the search was given up: its listener threw " + e))) {
                    giveUp.run();
                }
            }
        }
    }

    /** Nobody else is asked. Whoever waits is told so, with {@code CLOSED}. */
    public void cancel() {
        if (result.fail(new PeerException(PeerException.Code.CLOSED, "the search was given up"))) {
            giveUp.run();
        }
    }

    /**
     * Waits for the result; when the time is over the search is given up.
     *
     * @throws PeerException with the reason why there is none: {@code NOT_FOUND}, {@code UNREACHABLE} where no other member is known,
     *     {@code TIMEOUT}
     */
    public T await(Duration timeout) {
        T found = result.await(timeout).orElse(null);
        if (found == null) {
            cancel();
            throw new PeerException(
                    PeerException.Code.TIMEOUT, "the network did not answer within " + timeout.toMillis() + " ms");
        }
        return found;
    }
}
