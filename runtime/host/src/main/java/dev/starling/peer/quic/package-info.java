/** Runs the state machine of {@code dev.starling.quic} as a libp2p transport. Only tests install it. This package is not public API. */
@NullMarked
package dev.starling.peer.quic;

import org.jspecify.annotations.NullMarked;
