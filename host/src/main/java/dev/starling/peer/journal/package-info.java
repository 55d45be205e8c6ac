/** Append-only journals, which Starling's own stores offer beside a shelf's records. This package is not public API. */
@NullMarked
package dev.starling.peer.journal;

import org.jspecify.annotations.NullMarked;
