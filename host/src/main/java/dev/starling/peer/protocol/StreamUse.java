package dev.starling.peer.protocol;

import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;

/**
 * The state machine for one stream, together with the callbacks that receive its results. Both run on the connection's
 * event loop and must not block.
 *
 * @param <R> the value of the machine's {@code Ready} output
 */
public record StreamUse<R>(Machine<LayerInput, LayerOutput<R>> machine, Result<R> result) {
    /** The code that {@link Result#ended} receives when both sides have finished normally. */
    public static final String DONE = "ended";

    private static final int WAITING_BYTES_MAX = 64 << 10;

    /** Returns a use of the machine that ignores its results. */
    public static <R> StreamUse<R> of(Machine<LayerInput, LayerOutput<R>> machine) {
        return new StreamUse<>(machine, (code, reason) -> {});
    }

    /**
     * The callbacks for the outputs of a stream's machine. All of them run on the connection's event loop and must not
     * block.
     */
    @FunctionalInterface
    public interface Result<R> {
        /**
         * Returns whether the stream is part of its connection, like a keep-alive. Up to four such streams on a connection do not count
         * as use, delay no close, and cause no probe when they write.
         */
        default boolean isBackground() {
            return false;
        }

        /** Called when the stream is open, whichever side opened it, with the handle for writing to it. */
        default void opened(OpenedStream stream) {}

        /** Called for {@code LayerOutput.Ready}, when the response has arrived or data may flow. */
        default void ready(R value) {}

        /** Called for {@code LayerOutput.Up} with received data. The buffer is valid only during this call. */
        default void received(ByteBuffer data) {}

        /** Called when this many bytes from {@link OpenedStream#write} have been passed to the multiplexer. */
        default void sent(int bytes) {}

        /**
         * Returns the maximum number of bytes to buffer for a peer that does not read. Beyond that, the stream is
         * reset. The default is 64 KiB.
         */
        default int waitingBytesMax() {
            return WAITING_BYTES_MAX;
        }

        /**
         * Returns whether the host may close the connection in spite of this stream, if it needs room for a new one. That suits a request
         * that another peer can also answer, and a stream that stays open between messages. The result must not change.
         */
        default boolean isExpendable() {
            return false;
        }

        /** Called when the remote peer has finished writing. */
        default void finished() {}

        /**
         * Called once when the stream has ended, or if it could not be opened.
         *
         * @param code an identifier for counters, which is {@link #DONE} if both sides finished normally
         * @param reason a human-readable description
         */
        void ended(String code, String reason);
    }
}
