/**
 * Downloads a torrent into a folder.
 *
 * <p>{@link dev.starling.net.torrent.TorrentDownload} takes a magnet link, a URL or a torrent file. It verifies every piece, never replaces
 * existing files, and resumes an interrupted download:
 *
 * <pre>{@code
 * String link = "magnet:?xt=urn:btih:c12fe1c06bba254a9dc9f519b335aa7c1367a88a";
 * try (TorrentDownload download = TorrentDownload.start(world, link, Path.of("downloads"))) {
 *     Path saved = download.await(progress -> System.out.println(progress));
 * }
 * }</pre>
 *
 * <p>Each download has its own port. To run many torrents on one port, or to create torrents, use
 * {@link dev.starling.net.torrent.TorrentClient}.
 */
@NullMarked
package dev.starling.net.torrent;

import org.jspecify.annotations.NullMarked;
