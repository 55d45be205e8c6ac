/**
 * Defines append-only journals, which Starling's own stores offer in addition to the records of a {@code ProtocolStore}. This
 * package is not public API.
 */
@NullMarked
package dev.starling.peer.journal;

import org.jspecify.annotations.NullMarked;
