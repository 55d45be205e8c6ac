/**
 * A BitTorrent program in either world.
 *
 * <pre>
 *  TorrentClient ── a port, and the torrents that it takes part in
 *     PeerLink ─── handshake, then messages of one connection ──►  Torrent ─ TorrentMachine
 *                                                                     │
 *     Trackers ── who takes part                                      TorrentDisk ─ Store.Part: writes, checks and reads
 * </pre>
 */
@NullMarked
package dev.starling.programs.bittorrent;

import org.jspecify.annotations.NullMarked;
