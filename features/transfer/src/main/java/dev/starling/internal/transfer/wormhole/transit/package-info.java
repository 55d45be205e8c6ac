/**
 * The offers and the transit protocol of magic-wormhole: connection hints, handshake, encrypted records and relay. See
 * docs/protocol/wormhole.md.
 */
@NullMarked
package dev.starling.internal.transfer.wormhole.transit;

import org.jspecify.annotations.NullMarked;
