/**
 * BitTorrent metainfo: torrent files, magnet links, bencoding and piece hashes.
 */
@NullMarked
package dev.starling.internal.torrent.metainfo;

import org.jspecify.annotations.NullMarked;
