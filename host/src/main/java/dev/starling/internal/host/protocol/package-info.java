/** Holds the parts of the protocol host that only Starling's own protocols use. */
@NullMarked
package dev.starling.internal.host.protocol;

import org.jspecify.annotations.NullMarked;
