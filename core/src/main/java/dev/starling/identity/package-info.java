/**
 * Provides the key pairs of peers, public keys and signed envelopes.
 *
 * <p>Most applications need only {@link dev.starling.identity.Identity}, which is a peer's key pair. A {@code StateFolder} creates one and
 * stores it, so that the peer has the same id after a restart. {@link dev.starling.identity.PublicKey} verifies signatures.
 *
 * <p>No method performs I/O, and the caller supplies all randomness.
 *
 * <pre>{@code
 * Bytes secret = world.newIdentity().seed(); // Store this where only its owner can read it.
 * Peer server = world.peer(Identity.ofSeed(secret), options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
 * System.out.println(server.peerId());
 * }</pre>
 */
@NullMarked
package dev.starling.identity;

import org.jspecify.annotations.NullMarked;
