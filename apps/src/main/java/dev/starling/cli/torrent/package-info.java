/** Commands that make torrents, fetch them and give them to others. */
@NullMarked
package dev.starling.cli.torrent;

import org.jspecify.annotations.NullMarked;
