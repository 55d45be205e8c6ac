package dev.starling.internal.libp2p.kad;

import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Sends one request to each peer in a list, with limited concurrency, and waits for the responses. */
final class RequestBatch implements QueryStage, PendingRequests.Callback {
    private final QueryContext context;
    private final Function<KadPeer, Optional<KadMessage>> message;
    private final LookupStage.ResponseHandler handler;
    private final Runnable ended;
    private final Deque<KadPeer> remaining;
    private final List<KadPeer> responded = new ArrayList<>();
    private int inFlight;
    private boolean finished;

    /**
     * Creates a batch that has not started yet.
     *
     * @param message returns the request for a peer, or empty to skip that peer
     */
    RequestBatch(
            QueryContext context,
            List<KadPeer> peers,
            Function<KadPeer, Optional<KadMessage>> message,
            LookupStage.ResponseHandler handler,
            Runnable ended) {
        this.context = context;
        this.message = message;
        this.handler = handler;
        this.ended = ended;
        remaining = new ArrayDeque<>(peers);
    }

    void begin() {
        while (!remaining.isEmpty() && inFlight < context.config().lookup().alpha()) {
            KadPeer peer = remaining.remove();
            message.apply(peer).ifPresent(request -> {
                inFlight++;
                context.send(peer, request, this);
            });
        }
        if (inFlight == 0 && remaining.isEmpty()) {
            end();
        }
    }

    private void end() {
        if (!finished) {
            finished = true;
            ended.run();
        }
    }

    @Override
    public void onResponse(KadPeer peer, Optional<KadMessage> response) {
        if (finished) {
            return;
        }
        responded.add(peer);
        inFlight--;
        if (response.isPresent() && handler.handle(peer, response.get(), 0)) {
            end();
        } else {
            begin();
        }
    }

    /** Does nothing. The batch waits for slow peers too, because a skipped peer would not get the record. */
    @Override
    public void onSlow(KadPeer peer) {}

    @Override
    public void onFailure(KadPeer peer) {
        if (!finished) {
            inFlight--;
            begin();
        }
    }

    @Override
    public void stop() {
        end();
    }

    /** Returns the peers that have responded, in the order of their responses. */
    List<KadPeer> responded() {
        return responded;
    }
}
