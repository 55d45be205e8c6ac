/**
 * The type, unit and meaning of each counter in {@code Peer.status()}, for exporters of metrics.
 */
@NullMarked
package dev.starling.peer.counters;

import org.jspecify.annotations.NullMarked;
