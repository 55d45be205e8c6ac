/**
 * BitTorrent: a torrent file or magnet link says what there is, and those who fetch it give it to each other.
 *
 * <pre>
 *  Metainfo, Magnet ──►  tracker.Announcer, dht ──►  addresses
 *                                                       │
 *  swarm.TorrentMachine  ◄── wire: handshake, messages ──► peers
 *        │  which piece from whom, who may ask
 *        ▼
 *  blocks to write, pieces to check, blocks to serve
 * </pre>
 */
@NullMarked
package dev.starling.bittorrent;

import org.jspecify.annotations.NullMarked;
