/** Reserves and releases the resources of connections and streams within the host's limits. */
@NullMarked
package dev.starling.peer.streams.resources;

import org.jspecify.annotations.NullMarked;
