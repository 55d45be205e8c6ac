package dev.starling.dht;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.LongAdder;

/** Counts the DHT messages and bytes that this node sends. This class is thread-safe. */
final class TrafficCounter {
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    TrafficCounter() {}

    /** Counts one outgoing message and returns it unchanged. */
    ByteBuffer count(ByteBuffer framed) {
        messages.increment();
        bytes.add(framed.remaining());
        return framed;
    }

    Dht.Traffic traffic() {
        return new Dht.Traffic(messages.sum(), bytes.sum());
    }
}
