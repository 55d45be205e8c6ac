/**
 * A BitTorrent client and tracker that run on the real network or in the simulator.
 *
 * <p>Start with {@link dev.starling.internal.torrent.client.TorrentEngine}, which owns a port and returns a {@link
 * dev.starling.internal.torrent.client.Torrent} for each torrent file or magnet link. {@link
 * dev.starling.internal.torrent.client.TorrentMaker} creates torrents, and {@link dev.starling.internal.torrent.client.TrackerServer} is a
 * small tracker. This example seeds a folder:
 *
 * <pre>{@code
 * Path folder = Path.of("photos");
 * Multiaddr listen = Multiaddr.parse("/ip4/0.0.0.0/tcp/6881");
 * try (Contents files = FolderContents.of(folder).published();
 *         TorrentEngine client = TorrentEngine.open(world, listen, dev.starling.config.TorrentConfig.DEFAULT)) {
 *     int pieceBytes = TorrentMaker.pieceBytes(files.listing().bytes());
 *     var trackers = List.of(List.of("udp://tracker.example.org:6969"));
 *     var metainfo = TorrentMaker.make(files, pieceBytes, trackers, false, bytesRead -> {});
 *     Torrent torrent = client.add(metainfo, known -> SeededFiles.of(folder, files.listing(), known.pieces()));
 *     System.out.println(metainfo.magnet());
 *     torrent.whenFailed().await(Duration.ofHours(1));
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.internal.torrent.client;

import org.jspecify.annotations.NullMarked;
