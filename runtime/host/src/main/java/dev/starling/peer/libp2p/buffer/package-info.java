/** Contains the buffers between application threads and a connection's event loop, and a memory-saving queue. */
@NullMarked
package dev.starling.peer.libp2p.buffer;

import org.jspecify.annotations.NullMarked;
