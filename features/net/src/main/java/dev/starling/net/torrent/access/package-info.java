/** Gives the command line the details of a torrent that the API hides. This package is not public API. */
@NullMarked
package dev.starling.net.torrent.access;

import org.jspecify.annotations.NullMarked;
