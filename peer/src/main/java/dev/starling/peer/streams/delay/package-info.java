/** Links whose bytes are held back on purpose, as a long way would. */
@NullMarked
package dev.starling.peer.streams.delay;

import org.jspecify.annotations.NullMarked;
