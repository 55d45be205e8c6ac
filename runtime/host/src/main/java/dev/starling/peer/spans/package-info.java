/** The internal hook through which the testbed ends the spans that are open at the end of a run. */
@NullMarked
package dev.starling.peer.spans;

import org.jspecify.annotations.NullMarked;
