package dev.starling.internal.host.spi;

import dev.starling.peer.PeerException;

/** The conversion from a public interface to its internal one. */
final class Internals {
    private Internals() {}

    static <T> T cast(Object value, Class<T> type) {
        if (type.isInstance(value)) {
            return type.cast(value);
        }
        throw new PeerException(
                PeerException.Code.UNSUPPORTED,
                "cannot use a " + value.getClass().getName()
                        + ", because only Starling implements this interface; pass the object that Starling has returned");
    }
}
