package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.rooms.RoomInput;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The SyncStep1 messages of one browser. A page takes the response as the confirmation of all edits that it has sent before, and
 * then drops its own copy of them, so the response waits until they are durable. This class is thread-safe.
 */
final class SyncRequests {
    /** Starling's page sends one at a time. A client that sends more only asks for missed updates, which one response brings. */
    private static final int WAITING_MAX = 8;

    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final ProtocolHost host;
    private final OpenDocument document;
    private final Presence presence;
    private final long visitor;

    private final Deque<Bytes> waiting = new ArrayDeque<>(0);
    private volatile boolean hasWritten;
    private volatile boolean closed;

    SyncRequests(ProtocolHost host, OpenDocument document, Presence presence, long visitor) {
        this.host = host;
        this.document = document;
        this.presence = presence;
        this.visitor = visitor;
    }

    /** Records that the browser has sent edits. */
    void onWrite() {
        hasWritten = true;
    }

    /** Responds to a request, now or later. Responses keep the order of their requests. */
    void onRequest(Bytes message) {
        boolean waits;
        boolean first;
        synchronized (this) {
            first = waiting.isEmpty();
            waits = !first || (hasWritten && !document.isConfirmable());
            if (waits && waiting.size() < WAITING_MAX) {
                waiting.add(message);
            }
        }
        if (!waits) {
            presence.handle(new RoomInput.Said(visitor, message));
        } else if (first) {
            host.spawn("room confirmation", this::respondWhenStored);
        }
    }

    private void respondWhenStored() {
        boolean previewed = false;
        try {
            for (List<Bytes> batch = remove(0); !batch.isEmpty() && !closed; ) {
                if (document.awaitConfirmable(STORE_TIMEOUT)) {
                    batch.forEach(message -> presence.handle(new RoomInput.Said(visitor, message)));
                    batch = remove(batch.size());
                } else {
                    if (!previewed) {
                        previewed = true;
                        presence.handle(new RoomInput.Unconfirmed(visitor, batch.getFirst()));
                    }
                    host.pending().await(RETRY_INTERVAL);
                }
            }
        } catch (PeerException peerClosed) {
            // The browser keeps its edits, and sends them to the next peer.
        }
    }

    /** Removes the requests that have got their response, and returns the others. */
    private synchronized List<Bytes> remove(int answered) {
        for (int i = 0; i < answered; i++) {
            waiting.poll();
        }
        return List.copyOf(waiting);
    }

    synchronized void close() {
        closed = true;
        waiting.clear();
    }
}
