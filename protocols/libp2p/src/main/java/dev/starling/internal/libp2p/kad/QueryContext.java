package dev.starling.internal.libp2p.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Env;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.KadPeer;
import java.util.List;

/** The services that a DHT node provides to its queries. */
interface QueryContext {
    KadConfig config();

    /** Returns the environment of the input that is being handled. */
    Env<? super KadOutput> env();

    /** Returns the known peers that are closest to a key, nearest first. */
    List<KadPeer> closest(KadKey to);

    /**
     * Filters the peers in a response. It removes this node, addresses that may not be dialed, and peers that have no
     * address left.
     */
    List<KadPeer> usable(List<KadPeer> listed);

    /** Returns the response that this node would give to the request. */
    KadMessage localResponse(KadMessage request);

    void send(KadPeer peer, KadMessage request, PendingRequests.Callback callback);

    NetworkSizeEstimator networkSize();
}
