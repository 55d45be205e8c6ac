package dev.starling.filesharing.gnutella.transfer;

import java.nio.ByteBuffer;

/** An input to one side of a file transfer. */
public sealed interface TransferInput {
    /** The connection is established. */
    record Begin() implements TransferInput {}

    /** Bytes from the remote peer. The buffer is valid only during the call. */
    record Received(ByteBuffer data) implements TransferInput {}

    /** The driver has sent all bytes that {@link TransferOutput.Serve} requested. */
    record Served() implements TransferInput {}

    /** The remote peer has closed its side of the connection. */
    record Ended() implements TransferInput {}
}
