/**
 * The identify protocol, by which a peer reports its public key, protocols and addresses (libp2p specs: identify, RFC
 * 0002 signed envelopes, RFC 0003 routing records).
 *
 * <pre>
 *   identify        opens /ipfs/id/1.0.0, sends nothing     the remote peer writes an IdentifyMessage and closes
 *   identify push   opens /ipfs/id/push/1.0.0               the opener writes an IdentifyMessage and closes
 * </pre>
 *
 * <p>A message may arrive in up to ten length-prefixed parts, which are merged. The public key must be the one that
 * authenticated the connection, and a peer record is accepted only if that key has signed it.
 */
@NullMarked
package dev.starling.internal.libp2p.identify;

import org.jspecify.annotations.NullMarked;
