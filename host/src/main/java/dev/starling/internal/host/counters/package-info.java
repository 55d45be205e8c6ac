/**
 * The type, unit and meaning of each counter in {@code Peer.status()}, for exporters of metrics.
 */
@NullMarked
package dev.starling.internal.host.counters;

import org.jspecify.annotations.NullMarked;
