package dev.starling.internal.libp2p.kad;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the nodes closest to a key, and optionally stores a record on them. */
final class ClosestPeersTarget implements QueryTarget {
    private final Bytes key;
    private final Optional<KadMessage> store;

    ClosestPeersTarget(Bytes key, Optional<KadMessage> store) {
        this.key = key;
        this.store = store;
    }

    @Override
    public KadMessage request() {
        return KadMessage.about(KadMessage.Type.FIND_NODE, key);
    }

    @Override
    public boolean onResponse(KadPeer from, KadMessage response, Consumer<DhtEvent> events) {
        return false;
    }

    @Override
    public boolean needsResponses() {
        return false;
    }

    @Override
    public Optional<KadMessage> storeRequest(KadPeer peer) {
        return store;
    }

    @Override
    public DhtEvent outcome(List<KadPeer> closest, List<KadPeer> storedOn, int queried) {
        if (store.isEmpty()) {
            return new DhtEvent.Done(closest, queried);
        }
        return storedOn.isEmpty()
                ? new DhtEvent.Failed(
                        DhtEvent.Reason.REFUSED, "none of the " + closest.size() + " closest peers accepted the record")
                : new DhtEvent.Done(storedOn, queried);
    }
}
