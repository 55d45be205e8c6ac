/** Flow control that several transports share, and the memory limits that follow the heap. */
@NullMarked
package dev.starling.internal.host.flow;

import org.jspecify.annotations.NullMarked;
