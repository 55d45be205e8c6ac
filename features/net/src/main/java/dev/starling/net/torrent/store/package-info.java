/** Reads torrent files and links, stores a selection of the files of a torrent, and completes existing files in place. This package is not public API. */
@NullMarked
package dev.starling.net.torrent.store;

import org.jspecify.annotations.NullMarked;
