package dev.starling.dht;

import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.protocol.ProtocolHost;

/** A record that a running query has yet to store on other nodes. Thread-safe. */
final class RecordBacklog implements Linger.Backlog {
    /** Whether a close waits for the query. Its failure is then logged, because no caller reads the result. */
    private volatile boolean awaited;

    private volatile boolean ended;

    private RecordBacklog() {}

    /** Makes the peer's close wait for a query, and returns the query. */
    static <T> DhtQuery<T> track(ProtocolHost host, DhtQuery<T> query) {
        Linger linger = InternalHost.of(host).linger();
        RecordBacklog backlog = new RecordBacklog();
        linger.add(query, "DHT record", "", backlog);
        var unused = query.result().toCompletionStage().whenComplete((nodes, failure) -> {
            if (failure == null || !backlog.awaited) {
                linger.remove(query);
            }
            backlog.ended = true;
        });
        return query;
    }

    @Override
    public long size() {
        return 1;
    }

    @Override
    public boolean flush() {
        awaited = true;
        return !ended;
    }
}
