/**
 * A BitTorrent client and tracker that run on the real network or in the simulator.
 *
 * <p>Start with {@link dev.starling.internal.torrent.client.TorrentEngine}, which owns a port and returns a {@link
 * dev.starling.internal.torrent.client.Torrent} for each torrent file or magnet link. {@link
 * dev.starling.internal.torrent.client.TorrentMaker} creates torrents, and {@link dev.starling.internal.torrent.client.TrackerServer} is a
 * small tracker. Applications use {@link dev.starling.net.torrent.TorrentClient} instead.
 */
@NullMarked
package dev.starling.internal.torrent.client;

import org.jspecify.annotations.NullMarked;
