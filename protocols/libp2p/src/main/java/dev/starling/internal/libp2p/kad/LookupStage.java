package dev.starling.internal.libp2p.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.KadPeer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The lookup stage of a query. It drives a {@link Lookup}, sends the same request to each peer and passes the responses
 * to a handler.
 */
final class LookupStage implements QueryStage, PendingRequests.Callback {
    /** The callback for the responses of a stage. */
    @FunctionalInterface
    interface ResponseHandler {
        /** Handles a response, and returns true if the stage can stop. */
        boolean handle(KadPeer from, KadMessage response, int depth);
    }

    private final QueryContext context;
    private final KadMessage request;
    private final ResponseHandler handler;
    private final Runnable ended;
    private final Lookup<KadPeer> lookup;
    private boolean finished;

    LookupStage(QueryContext context, KadMessage request, ResponseHandler handler, Runnable ended) {
        this.context = context;
        this.request = request;
        this.handler = handler;
        this.ended = ended;
        KadConfig.Lookup config = context.config().lookup();
        lookup = new Lookup<>(
                KadKey.of(request.key()),
                context.config().bucketSize(),
                config.alpha(),
                config.disjointPaths(),
                config.queriesMax(),
                KadKey::ofPeer,
                (one, other) -> Collections.disjoint(one.addresses(), other.addresses()));
    }

    /** Creates a FIND_NODE lookup that only finds the peers closest to a key. */
    static LookupStage of(QueryContext context, Bytes key, Runnable ended) {
        return new LookupStage(
                context, KadMessage.about(KadMessage.Type.FIND_NODE, key), (from, response, depth) -> false, ended);
    }

    void begin(List<KadPeer> known) {
        lookup.begin(known);
        advance();
    }

    private void advance() {
        for (KadPeer peer : lookup.next()) {
            context.send(peer, request, this);
        }
        if (lookup.isFinished() && !finished) {
            finished = true;
            ended.run();
        }
    }

    @Override
    public void onResponse(KadPeer peer, Optional<KadMessage> response) {
        if (finished) {
            return;
        }
        List<KadPeer> closer = response.map(KadMessage::closer).orElse(List.of());
        lookup.onResponse(peer, context.usable(closer));
        if (response.isPresent() && handler.handle(peer, response.get(), lookup.depth(peer))) {
            lookup.stop();
        }
        advance();
    }

    @Override
    public void onSlow(KadPeer peer) {
        lookup.onSlow(peer);
        advance();
    }

    @Override
    public void onFailure(KadPeer peer) {
        lookup.onFailure(peer);
        advance();
    }

    @Override
    public boolean isFinished() {
        return finished;
    }

    @Override
    public void stop() {
        lookup.stop();
        advance();
    }

    KadKey target() {
        return lookup.target();
    }

    /** Returns the closest peers that have responded. */
    List<KadPeer> closest() {
        return lookup.closest();
    }

    int queried() {
        return lookup.queried();
    }
}
