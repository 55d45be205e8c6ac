/**
 * Broadcast peers: HyParView for membership, with gossip or Plumtree over its links. These protocols have no specified wire
 * format, so the peers exchange protobuf frames on libp2p streams.
 *
 * <p>The protocol ids are {@code /starling/gossip/1} and {@code /starling/plumtree/1}, and both also carry HyParView's frames. Each
 * direction between two peers has its own stream. The sender opens it for its first frame and closes it after two and a half idle periods.
 *
 * <p>A frame is {@code u32 big-endian length | bytes}, with up to 64 KiB. The first frame of a stream is the opener's multiaddr with
 * {@code /p2p/ID}. The receiver resets the stream if that id is not the connection's authenticated peer.
 *
 * <p>An orderly close has no meaning for the protocols. A broken stream or a failed dial is a link failure for HyParView and Plumtree. Up
 * to 1,024 frames are queued for a slow reader, and further ones are dropped. A Plumtree peer announces the items of its last 5 s to each
 * new neighbour, so that a change of links during a broadcast loses nothing.
 */
@NullMarked
package dev.starling.overlay.live.spread;

import org.jspecify.annotations.NullMarked;
