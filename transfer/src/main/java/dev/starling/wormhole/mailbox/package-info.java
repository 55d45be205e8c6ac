/** The server where the two sides of a wormhole meet (docs/protocol/wormhole.md). */
@NullMarked
package dev.starling.wormhole.mailbox;

import org.jspecify.annotations.NullMarked;
