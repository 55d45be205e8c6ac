/** Reserves and releases the resources of connections and streams within the host's limits. */
@NullMarked
package dev.starling.peer.streams.share;

import org.jspecify.annotations.NullMarked;
