/**
 * Broadcast by unicast: the publisher sends a copy to each other peer in turn. This takes N − 1 copies and one hop and
 * involves no forwarder that could fail, but the publisher and its link carry the whole load.
 */
@NullMarked
package dev.starling.overlay.epidemic.unicast;

import org.jspecify.annotations.NullMarked;
