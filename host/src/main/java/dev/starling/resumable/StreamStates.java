package dev.starling.resumable;

import dev.starling.resumable.ResumableStream.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The state of one stream, and its listeners, which are called in order on the host's event loop. */
final class StreamStates {
    private final ResumeService service;
    private volatile State current = State.CONNECTED;

    // The host's event loop owns the following fields.
    private final List<Consumer<? super State>> listeners = new ArrayList<>(0);
    private State reported = State.CONNECTED;

    StreamStates(ResumeService service) {
        this.service = service;
    }

    State current() {
        return current;
    }

    /** Changes the state. The caller holds the stream's lock. */
    void set(State next) {
        if (next != current) {
            current = next;
            service.loop().execute(() -> {
                reported = next;
                listeners.forEach(this::report);
            });
        }
    }

    void add(Consumer<? super State> listener) {
        service.loop().execute(() -> {
            listeners.add(listener);
            if (reported != State.CONNECTED) {
                report(listener);
            }
        });
    }

    private void report(Consumer<? super State> listener) {
        try {
            listener.accept(reported);
        } catch (RuntimeException e) {
            service.listenerFailed(e);
        }
    }
}
