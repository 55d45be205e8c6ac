/**
 * Bitswap 1.0 to 1.2 (specs.ipfs.tech/bitswap-protocol) as state machines. {@link dev.starling.internal.ipfs.bitswap.WantMachine} is the client and
 * {@link dev.starling.internal.ipfs.bitswap.ServeMachine} the server. Both see only CIDs and sizes, so hashing and storage stay off the event loop.
 * The field {@code pendingBytes} is ignored. See docs/protocol/ipfs.md.
 */
@NullMarked
package dev.starling.internal.ipfs.bitswap;

import org.jspecify.annotations.NullMarked;
