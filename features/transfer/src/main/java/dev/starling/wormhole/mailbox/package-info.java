/**
 * The mailbox server of magic-wormhole, at which the two sides of a wormhole meet. See docs/protocol/wormhole.md.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.wormhole.mailbox;

import org.jspecify.annotations.NullMarked;
