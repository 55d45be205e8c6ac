/**
 * The client side of the magic-wormhole protocol, in which two users who share a short code establish an encrypted
 * channel.
 *
 * <p>Each side runs a {@link dev.starling.internal.transfer.wormhole.WormholeMachine}. The two meet at a mailbox server under the code's
 * number, the nameplate, and derive {@link dev.starling.internal.transfer.wormhole.WormholeKeys} from the whole code by SPAKE2. File data
 * then uses the transit protocol in {@code dev.starling.internal.transfer.wormhole.transit}. See docs/protocol/wormhole.md.
 */
@NullMarked
package dev.starling.internal.transfer.wormhole;

import org.jspecify.annotations.NullMarked;
