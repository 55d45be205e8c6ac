package dev.starling.transfer;

import java.time.Duration;

/** A pipe that is a connection of its own, so it must detect a vanished peer itself. */
interface SocketPipe extends Pipe {
    /** Sets the read timeout. A read that waits longer for a byte fails with {@code TIMEOUT}. */
    void readTimeout(Duration timeout);

    /**
     * Writes the given keep-alive bytes at this interval, unless other data is waiting. They never interrupt the data
     * of one write.
     */
    void keepAlive(byte[] message, Duration interval);
}
