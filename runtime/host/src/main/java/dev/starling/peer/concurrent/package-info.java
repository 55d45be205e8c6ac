/** Blocking data structures that work on real threads and on the simulator's. This package is not public API. */
@NullMarked
package dev.starling.peer.concurrent;

import org.jspecify.annotations.NullMarked;
