/** Identifies the running build of Starling. */
@NullMarked
package dev.starling.internal.sockets.version;

import org.jspecify.annotations.NullMarked;
