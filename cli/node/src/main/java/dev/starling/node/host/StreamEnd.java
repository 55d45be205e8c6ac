package dev.starling.node.host;

import dev.starling.internal.host.spi.InternalStream;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;

/** Waits for the end of a stream whose incoming direction has already ended. */
final class StreamEnd {
    private static final Duration POLL_MIN = Duration.ofMillis(1);
    private static final Duration POLL_MAX = Duration.ofMillis(200);

    private StreamEnd() {}

    /** Blocks until the outgoing direction has ended too and its data is delivered, or throws the stream's failure. */
    static void await(Peer peer, Stream stream) {
        InternalStream source = InternalStream.of(stream);
        Pending<Boolean> never = ProtocolHost.of(peer).pending();
        for (Duration pause = POLL_MIN; !source.usage().ended(); ) {
            never.await(pause);
            pause = pause.compareTo(POLL_MAX) < 0 ? pause.multipliedBy(2) : pause;
        }
        // A read would not show a reset that has followed the other side's FIN.
        RuntimeException failure = source.usage().failure();
        if (failure != null) {
            throw failure;
        }
    }
}
