/**
 * The mailbox server of magic-wormhole, at which the two sides of a wormhole meet. See docs/protocol/wormhole.md.
 */
@NullMarked
package dev.starling.internal.transfer.wormhole.mailbox;

import org.jspecify.annotations.NullMarked;
