/** A Gnutella servent, with its connections, searches and shared files. */
@NullMarked
package dev.starling.programs.gnutella;

import org.jspecify.annotations.NullMarked;
