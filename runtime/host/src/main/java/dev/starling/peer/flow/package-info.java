/** Flow control that several transports share, and the memory limits that follow the heap. This package is internal. */
@NullMarked
package dev.starling.peer.flow;

import org.jspecify.annotations.NullMarked;
