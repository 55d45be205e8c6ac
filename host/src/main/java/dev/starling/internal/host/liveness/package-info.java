/** Runs the {@link dev.starling.internal.libp2p.liveness.LivenessMachine}s of a host. */
@NullMarked
package dev.starling.internal.host.liveness;

import org.jspecify.annotations.NullMarked;
