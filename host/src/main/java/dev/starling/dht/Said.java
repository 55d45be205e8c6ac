package dev.starling.dht;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.LongAdder;

/** What a member has said to others. Counted on any thread. */
final class Said {
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    Said() {}

    /** One more, as it goes out. */
    ByteBuffer message(ByteBuffer framed) {
        messages.increment();
        bytes.add(framed.remaining());
        return framed;
    }

    Dht.Traffic traffic() {
        return new Dht.Traffic(messages.sum(), bytes.sum());
    }
}
