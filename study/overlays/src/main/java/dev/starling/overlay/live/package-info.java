/**
 * Runs overlays on the connections of either world. This package counts their traffic, and {@code spread} has the broadcast peers. Gnutella
 * and Napster are in {@code dev.starling.filesharing}.
 */
@NullMarked
package dev.starling.overlay.live;

import org.jspecify.annotations.NullMarked;
