package dev.starling.peer.protocol;

import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;

/**
 * A machine for one stream, and who is told what comes of it. On the connection's loop.
 *
 * @param <R> what the machine is ready with
 */
public record StreamUse<R>(Machine<LayerInput, LayerOutput<R>> machine, Result<R> result) {
    /** The code with which {@link Result#ended} tells that both sides have finished. */
    public static final String DONE = "ended";

    private static final int WAITING_BYTES_MAX = 64 << 10;

    /** One that nobody waits for. */
    public static <R> StreamUse<R> of(Machine<LayerInput, LayerOutput<R>> machine) {
        return new StreamUse<>(machine, (code, reason) -> {});
    }

    /** Takes what a machine comes to. */
    @FunctionalInterface
    public interface Result<R> {
        /** The stream is open; by this one more can be said on it, also on one that the other side has opened. */
        default void opened(OpenedStream stream) {}

        /** {@code LayerOutput.Ready}: the answer is there, or bytes may pass. */
        default void ready(R value) {}

        /** {@code LayerOutput.Up}: bytes for whoever uses the protocol; lent. */
        default void received(ByteBuffer data) {}

        /** So many bytes of {@link OpenedStream#write} have been taken for the other side. */
        default void sent(int bytes) {}

        /** How much may wait for a side that does not read, in bytes; beyond it the stream is reset. */
        default int waitingBytesMax() {
            return WAITING_BYTES_MAX;
        }

        /** The other side writes nothing more. */
        default void finished() {}

        /**
         * The stream is over; comes once, also where it never came to be.
         *
         * @param code for counters; {@link #DONE} where both sides have finished
         * @param reason for people
         */
        void ended(String code, String reason);
    }
}
