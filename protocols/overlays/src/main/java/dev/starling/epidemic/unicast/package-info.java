/**
 * Broadcast by unicast: the publisher sends a copy to each other peer in turn. This takes N − 1 copies and one hop and
 * involves no forwarder that could fail, but the publisher and its link carry the whole load.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.epidemic.unicast;

import org.jspecify.annotations.NullMarked;
