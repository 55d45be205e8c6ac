/** Lets storage code that needs a thread, a clock or randomness run on a simulated disk. */
@NullMarked
package dev.starling.peer.disk;

import org.jspecify.annotations.NullMarked;
