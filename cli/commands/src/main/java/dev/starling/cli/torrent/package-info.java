/** The commands that create, download and seed torrents, and the tracker. */
@NullMarked
package dev.starling.cli.torrent;

import org.jspecify.annotations.NullMarked;
