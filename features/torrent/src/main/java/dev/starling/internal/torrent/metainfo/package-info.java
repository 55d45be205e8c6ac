/**
 * BitTorrent metainfo: torrent files, magnet links, bencoding and piece hashes. To download or seed, use
 * {@code dev.starling.internal.torrent.client}.
 *
 * <pre>
 *  Metainfo, Magnet ──►  trackers, Mainline DHT ──►  peer addresses
 *                                                       │
 *  swarm.TorrentMachine  ◄── wire: handshake, messages ──► peers
 *        │  piece selection, choking
 *        ▼
 *  blocks to write, pieces to verify, blocks to upload
 * </pre>
 */
@NullMarked
package dev.starling.internal.torrent.metainfo;

import org.jspecify.annotations.NullMarked;
