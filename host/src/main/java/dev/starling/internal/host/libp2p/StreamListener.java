package dev.starling.internal.host.libp2p;

import java.nio.ByteBuffer;

/**
 * Receives the events of one stream of a connection. It is called on the connection's event loop and must not re-enter
 * the connection's machine.
 */
interface StreamListener {
    /** Returns whether an application uses the stream, and not a host protocol. */
    boolean isApplication();

    /** See {@link dev.starling.peer.protocol.StreamUse.Result#isBackground}. */
    default boolean isBackground() {
        return false;
    }

    /** Returns whether a graceful close of the connection waits for the stream without a time limit. */
    boolean delaysClose();

    /** Returns whether a graceful close waits for the stream's data even if the remote peer is silent. */
    default boolean needsDelivery() {
        return false;
    }

    /** Wakes blocked readers and refuses new writes because the peer is about to close. */
    default void interruptReaders() {}

    /** Ends an application's stream after its written data because the peer is closing. */
    default void end() {}

    /** Called with received bytes. The buffer is valid only during this call. */
    void data(ByteBuffer data);

    /** Called when the remote peer has finished writing. */
    void finished();

    /** Called when this many more bytes may be written. */
    void writable(int bytes);

    /** Called when the stream has been reset. */
    void wasReset(String code);

    /** Called when the connection has ended, which also ends the stream. */
    void connectionLost(String code, String reason);

    /** Returns the number of written bytes that have not been passed to the multiplexer. */
    long waitingBytes();

    /** See {@link dev.starling.peer.protocol.StreamUse.Result#isExpendable}. */
    default boolean isExpendable() {
        return false;
    }

    /** Called when the stream has ended in both directions and the multiplexer has released it. */
    void released();
}
