/**
 * Defines append-only journals, which each store offers in addition to the records of a {@code ProtocolStore}, and the store of a peer
 * without a disk.
 */
@NullMarked
package dev.starling.internal.host.store;

import org.jspecify.annotations.NullMarked;
