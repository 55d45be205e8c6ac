/**
 * Provides peer identities, key file formats and the cryptographic primitives that Starling's protocols use.
 *
 * <p>Most applications need only {@link dev.starling.identity.Identity}, which is a peer's key pair, and
 * {@code KeyFormat}, which reads and writes key files. {@link dev.starling.identity.PublicKey}
 * verifies signatures, and {@code Hashes} computes hashes. The other types mainly serve protocol
 * implementations.
 *
 * <p>The primitives come from BouncyCastle's low-level classes and from the JDK's {@code MessageDigest}, {@code Cipher}
 * and {@code Signature}. No method performs I/O, and the caller supplies all randomness.
 *
 * <pre>{@code
 * // Store the key so that the peer has the same id after a restart. Make the file readable only by its owner.
 * Path file = Path.of("peer.key");
 * if (!Files.exists(file)) {
 *     Files.write(file, KeyFormat.PEM.encode(world.newIdentity()));
 * }
 * Identity identity = KeyFormat.decode(Files.readAllBytes(file));
 * Peer server = world.peer(identity, options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
 * System.out.println(server.peerId());
 * }</pre>
 */
@NullMarked
package dev.starling.identity;

import org.jspecify.annotations.NullMarked;
