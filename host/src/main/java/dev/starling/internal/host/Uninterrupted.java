package dev.starling.internal.host;

import dev.starling.peer.PeerException;
import java.util.function.Supplier;

/**
 * Runs blocking operations that must complete even if the thread is interrupted. The interrupt status is restored
 * afterwards.
 */
public final class Uninterrupted {
    private Uninterrupted() {}

    /**
     * Runs {@code waiting} on the calling thread and returns its result, retrying it after each interrupt.
     *
     * @param waiting an operation that throws {@link PeerException} with {@code INTERRUPTED} if the thread is
     *     interrupted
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
