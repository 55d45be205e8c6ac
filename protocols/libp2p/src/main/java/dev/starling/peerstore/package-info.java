/**
 * The peer store: the addresses of other peers with their expiry times, their protocols and their verified keys. It has
 * no clock and does no I/O; see {@link dev.starling.peerstore.PeerBook}.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.peerstore;

import org.jspecify.annotations.NullMarked;
