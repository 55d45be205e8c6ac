/** Identifies the running build of Starling. */
@NullMarked
package dev.starling.net.version;

import org.jspecify.annotations.NullMarked;
