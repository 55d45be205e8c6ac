/** The bytes between an application's threads and a connection's loop, and what waits for a slow link. */
@NullMarked
package dev.starling.peer.streams.buffer;

import org.jspecify.annotations.NullMarked;
