package dev.starling.internal.host.spi;

import java.io.InputStream;
import java.io.OutputStream;

/** A stream that the host can pass to an application's handler, and end when the peer closes. */
public interface ApplicationStream extends InternalStream {
    /** Returns the multiplexer's number for the stream on {@link #connection}. */
    long number();

    /** Returns whether the local peer is closing. */
    boolean isClosing();

    /** Ends the stream because the peer is closing: after its written data, or with a reset if a write was refused. */
    void end();

    @Override
    default byte[] readExactly(int length) {
        return WholeReads.exactly(this, length);
    }

    @Override
    default byte[] readAll(int max) {
        return WholeReads.all(this, max);
    }

    @Override
    default InputStream input() {
        return new JavaIoAdapters.In(this);
    }

    @Override
    default OutputStream output() {
        return new JavaIoAdapters.Out(this);
    }
}
