/**
 * The peer store: the addresses of other peers with their expiry times, their protocols and their verified keys. It has
 * no clock and does no I/O; see {@link dev.starling.libp2p.PeerBook}.
 */
@NullMarked
package dev.starling.internal.libp2p.peerstore;

import org.jspecify.annotations.NullMarked;
