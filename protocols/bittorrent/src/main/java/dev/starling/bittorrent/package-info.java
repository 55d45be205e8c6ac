/**
 * BitTorrent metainfo: torrent files, magnet links, bencoding and piece hashes. To download or seed, use
 * {@code dev.starling.programs.bittorrent}.
 *
 * <pre>
 *  Metainfo, Magnet ──►  trackers, Mainline DHT ──►  peer addresses
 *                                                       │
 *  swarm.TorrentMachine  ◄── wire: handshake, messages ──► peers
 *        │  piece selection, choking
 *        ▼
 *  blocks to write, pieces to verify, blocks to upload
 * </pre>
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.bittorrent;

import org.jspecify.annotations.NullMarked;
