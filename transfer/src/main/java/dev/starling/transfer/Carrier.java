package dev.starling.transfer;

import java.time.Duration;

/** A pipe that is a connection of its own, so that nobody else notices when the other side has vanished. */
interface Carrier extends Pipe {
    /** Whoever waits longer for a byte from now on fails with TIMEOUT. */
    void patience(Duration each);

    /** Writes these bytes so often, never inside what one call writes, unless something is waiting to leave. */
    void signOfLife(byte[] sign, Duration every);
}
