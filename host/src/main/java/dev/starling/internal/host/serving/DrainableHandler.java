package dev.starling.internal.host.serving;

import dev.starling.peer.DrainReport;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;

/** A decorator that counts each stream of a handler as work of both its subscription and its peer. This class is thread-safe. */
public final class DrainableHandler implements StreamHandler {
    private final ProtocolHost host;
    private final StreamHandler handler;
    private final InFlight ofPeer;
    private final InFlight own;

    public DrainableHandler(ProtocolHost host, InFlight ofPeer, StreamHandler handler) {
        this.host = host;
        this.handler = handler;
        this.ofPeer = ofPeer;
        own = ofPeer.newPart();
    }

    @Override
    public void serve(Stream stream) throws Exception {
        CutOff description = InFlight.describe(stream, stream.protocol(), false);
        try (InFlight.Work inPeer = ofPeer.admit(description, stream::reset);
                InFlight.Work inSubscription = inPeer == null ? null : own.admit(description, stream::reset)) {
            if (inPeer != null && inSubscription != null) {
                inPeer.onThisThread();
                inSubscription.onThisThread();
                handler.serve(stream);
                return;
            }
        }
        host.incrementCounter("drain-refused");
        handler.refuse(stream);
    }

    /** Returns the subscription of this handler, which {@code unregister} ends. */
    public Subscription subscription(Runnable unregister) {
        return new Subscription() {
            @Override
            public long dropped() {
                return 0;
            }

            @Override
            public DrainReport drain(Duration timeout) {
                return Drain.part(own, timeout, unregister);
            }

            @Override
            public void close() {
                unregister.run();
            }
        };
    }
}
