package dev.starling.internal.host.store;

import dev.starling.peer.World;
import java.util.function.BooleanSupplier;

/** Implemented by the file system of a simulated host, so that a path leads to its simulation. */
public interface VirtualDisk {
    World world();

    /** Returns a test of whether the calling process has crashed since. */
    BooleanSupplier crashWatch();
}
