/** Reads torrent files and links, stores a selection of the files of a torrent, and completes existing files in place. */
@NullMarked
package dev.starling.internal.torrent.disk;

import org.jspecify.annotations.NullMarked;
