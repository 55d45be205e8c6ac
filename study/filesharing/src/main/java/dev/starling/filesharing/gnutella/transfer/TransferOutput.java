package dev.starling.filesharing.gnutella.transfer;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;

/** An output of one side of a file transfer. */
public sealed interface TransferOutput {
    /** A header block to send to the remote peer. */
    record Send(Bytes data) implements TransferOutput {}

    /**
     * Asks the driver to send this range of a file after the earlier output, and then to report
     * {@link TransferInput.Served}.
     */
    record Serve(long index, long from, long length) implements TransferOutput {}

    /** A part of the file has arrived. The buffer is valid only during the call. */
    record Content(long offset, ByteBuffer data) implements TransferOutput {}

    /** The file is complete or the last request has been served, so the connection may be closed. */
    record Done() implements TransferOutput {}

    /** The server has no free upload slot. The download may be retried after the given number of seconds. */
    record Busy(int retrySeconds) implements TransferOutput {}

    /**
     * The transfer has failed.
     *
     * @param code a short identifier for counters
     * @param reason a human-readable description
     */
    record Failed(String code, String reason) implements TransferOutput {}
}
