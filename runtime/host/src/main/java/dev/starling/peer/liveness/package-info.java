/** Runs the {@link dev.starling.liveness.LivenessMachine}s of a host. */
@NullMarked
package dev.starling.peer.liveness;

import org.jspecify.annotations.NullMarked;
