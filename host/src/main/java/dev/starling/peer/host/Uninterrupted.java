package dev.starling.peer.host;

import dev.starling.peer.PeerException;
import java.util.function.Supplier;

/** Waits for what must not be left half done: an interrupt does not cut it short, and is there again afterwards. */
public final class Uninterrupted {
    private Uninterrupted() {}

    /**
     * What {@code waiting} returns. It is begun anew after an interrupt.
     *
     * @param waiting throws {@link PeerException} with {@code INTERRUPTED} when the thread is interrupted
     */
    public static <T> T get(Supplier<T> waiting) {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return waiting.get();
                } catch (PeerException e) {
                    if (e.code() != PeerException.Code.INTERRUPTED) {
                        throw e;
                    }
                    interrupted = true;
                    Thread.interrupted();
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
