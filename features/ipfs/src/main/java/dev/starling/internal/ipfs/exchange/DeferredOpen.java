package dev.starling.internal.ipfs.exchange;

import dev.starling.internal.ipfs.bitswap.WantInput;
import java.util.function.Consumer;

/**
 * Passes a session's inputs to the client from its first request on. A session that finds all blocks locally, as most of a gateway's do,
 * thus never wakes the event loop. Thread-safe.
 */
final class DeferredOpen implements Consumer<WantInput> {
    private final WantInput.Open open;
    private final Consumer<WantInput> client;
    private final Runnable closedUnopened;
    private boolean opened;
    private boolean closed;

    /** The client must not block. */
    DeferredOpen(WantInput.Open open, Consumer<WantInput> client, Runnable closedUnopened) {
        this.open = open;
        this.client = client;
        this.closedUnopened = closedUnopened;
    }

    @Override
    public synchronized void accept(WantInput input) {
        if (closed) {
            return;
        }
        closed = input instanceof WantInput.Close;
        if (!opened && input instanceof WantInput.Request) {
            opened = true;
            client.accept(open);
        }
        if (opened) {
            client.accept(input);
        } else if (closed) {
            closedUnopened.run();
        }
    }
}
