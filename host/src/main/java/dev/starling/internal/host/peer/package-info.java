/**
 * Composes a peer from its libp2p host and its groups, and wraps it for tracing. For each peer, a world opens a
 * {@link dev.starling.internal.host.peer.PeerHost} on its {@link dev.starling.internal.host.WorldDriver}. No other package of this module
 * depends on this one.
 */
@NullMarked
package dev.starling.internal.host.peer;

import org.jspecify.annotations.NullMarked;
