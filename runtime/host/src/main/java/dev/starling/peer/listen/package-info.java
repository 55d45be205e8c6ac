/** Listeners that a peer opens where it can, such as QUIC and IPv6 beside TCP. This package is not public API. */
@NullMarked
package dev.starling.peer.listen;

import org.jspecify.annotations.NullMarked;
