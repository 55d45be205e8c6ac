package dev.starling.internal.libp2p.kad.wire;

import dev.starling.libp2p.KadPeer;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** Reads the key that a {@link KadPeer} caches, which is not public API. The handle is a constant, so the JIT compiler inlines the call. */
final class KadPeerAccess {
    private static final MethodHandle KEY = findKey();

    private KadPeerAccess() {}

    static KadKey key(KadPeer peer) {
        try {
            return (KadKey) KEY.invokeExact(peer);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call KadPeer.key", e);
        }
    }

    private static MethodHandle findKey() {
        try {
            return MethodHandles.privateLookupIn(KadPeer.class, MethodHandles.lookup())
                    .findVirtual(KadPeer.class, "key", MethodType.methodType(KadKey.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot find KadPeer.key", e);
        }
    }
}
