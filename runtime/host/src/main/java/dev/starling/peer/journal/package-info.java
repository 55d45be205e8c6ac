/**
 * Defines append-only journals, which each store offers in addition to the records of a {@code ProtocolStore}, and the store of a peer
 * without a disk. This package is not public API.
 */
@NullMarked
package dev.starling.peer.journal;

import org.jspecify.annotations.NullMarked;
