/** What the two sides offer each other, and the plain connections on which it travels (docs/protocol/wormhole.md). */
@NullMarked
package dev.starling.wormhole.transit;

import org.jspecify.annotations.NullMarked;
