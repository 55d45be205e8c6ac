/** Gives the command line the details of a torrent that the API hides. */
@NullMarked
package dev.starling.internal.torrent.access;

import org.jspecify.annotations.NullMarked;
