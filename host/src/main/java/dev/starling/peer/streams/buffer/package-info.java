/** Contains the buffers between application threads and a connection's event loop, and a memory-saving queue. */
@NullMarked
package dev.starling.peer.streams.buffer;

import org.jspecify.annotations.NullMarked;
