/** What connections and streams take of a host's limits, and give back. */
@NullMarked
package dev.starling.peer.streams.share;

import org.jspecify.annotations.NullMarked;
