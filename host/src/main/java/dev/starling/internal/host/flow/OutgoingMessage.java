package dev.starling.internal.host.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The state that a protocol and its stream share about the message that is being written. This class is thread-safe. */
public final class OutgoingMessage {
    private volatile boolean unfinished;
    private volatile Runnable progress = () -> {};
    private List<Runnable> endListeners = List.of();
    private boolean streamEnded;
    private volatile @Nullable String protocol;

    /** While this is set, closing the peer resets the stream, because a FIN could make the message look complete. */
    public void setUnfinished(boolean unfinished) {
        this.unfinished = unfinished;
    }

    /** Names the application's protocol, if the stream has negotiated a wrapper for it. */
    public void setProtocol(String id) {
        protocol = id;
    }

    public String protocolOr(String negotiated) {
        return Objects.requireNonNullElse(protocol, negotiated);
    }

    public boolean isUnfinished() {
        return unfinished;
    }

    /** Sets a listener that runs on the writer's thread whenever the stream has accepted a part of a write. */
    public void onProgress(Runnable listener) {
        progress = listener;
    }

    public void progressed() {
        progress.run();
    }

    /**
     * Adds a listener that runs once when the stream has been closed, has failed or has finished, so that no more of a message can be
     * written. It runs on any thread and must not block.
     */
    public void onStreamEnd(Runnable listener) {
        synchronized (this) {
            if (!streamEnded) {
                List<Runnable> all = new ArrayList<>(endListeners);
                all.add(listener);
                endListeners = all;
                return;
            }
        }
        listener.run();
    }

    /** Called by the stream. Only the first call has an effect. */
    public void streamEnded() {
        List<Runnable> listeners;
        synchronized (this) {
            streamEnded = true;
            listeners = endListeners;
            endListeners = List.of();
        }
        listeners.forEach(Runnable::run);
    }
}
