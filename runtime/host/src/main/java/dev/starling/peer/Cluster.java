package dev.starling.peer;

import dev.starling.core.Bytes;
import java.util.function.Consumer;

/** @deprecated Use {@link PeerGroup}. */
@Deprecated
public interface Cluster extends PeerGroup {
    /** @deprecated Use {@link #sendUnicast}. */
    @Deprecated
    Pending<Boolean> stream(Bytes peerId, String event, byte[] message);

    /** @deprecated Use {@link #onUnicast}. */
    @Deprecated
    Subscription onStream(Consumer<StreamMessage> handler);

    @Override
    default Pending<Boolean> sendUnicast(Bytes peerId, String event, byte[] message) {
        return stream(peerId, event, message);
    }

    @Override
    default Subscription onUnicast(Consumer<StreamMessage> handler) {
        return onStream(handler);
    }
}
