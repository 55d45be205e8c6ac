/**
 * Caches recent results to avoid repeated work: verified peer records and certificates, and the security protocols of
 * remote peers.
 */
@NullMarked
package dev.starling.peer.libp2p.cache;

import org.jspecify.annotations.NullMarked;
