package dev.starling.dht;

import dev.starling.kad.KadNews;
import dev.starling.peer.Pending;
import java.util.function.Consumer;

/** @deprecated Use {@link DhtQuery}. */
@Deprecated
public final class Quest<T> extends DhtQuery<T> {
    Quest(Pending<T> result, Runnable onCancel) {
        super(result, onCancel);
    }

    /** @deprecated Use {@link #onEvent}. */
    @Deprecated
    public Quest<T> onNews(Consumer<? super KadNews> listener) {
        onEvent(listener);
        return this;
    }
}
