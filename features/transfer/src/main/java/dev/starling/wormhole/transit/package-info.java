/**
 * The offers and the transit protocol of magic-wormhole: connection hints, handshake, encrypted records and relay. See
 * docs/protocol/wormhole.md.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.wormhole.transit;

import org.jspecify.annotations.NullMarked;
