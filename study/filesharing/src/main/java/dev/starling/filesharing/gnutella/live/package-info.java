/** A Gnutella servent, with its connections, searches and shared files. */
@NullMarked
package dev.starling.filesharing.gnutella.live;

import org.jspecify.annotations.NullMarked;
