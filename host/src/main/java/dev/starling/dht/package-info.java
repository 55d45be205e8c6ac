/**
 * Provides the libp2p Kademlia distributed hash table (DHT), which finds peers by id, finds the providers of content,
 * stores small values and resolves IPNS names.
 *
 * <p>Start with {@link dev.starling.dht.Dht#on(dev.starling.peer.Peer)}, which joins the public IPFS DHT, or pass
 * {@link dev.starling.dht.DhtOptions} to join a local or private one. The peer needs at least one bootstrap peer that
 * is a server in that DHT. Each operation returns a {@link dev.starling.dht.DhtQuery}, which is a handle to the running
 * query.
 *
 * <pre>{@code
 * Peer node = world.peer(options -> options.bootstrap(address.toString()));
 * Dht dht = Dht.on(node);
 * byte[] digest = java.security.MessageDigest.getInstance("SHA-256").digest(Bytes.utf8("hello").toArray());
 * Multihash content = Multihash.sha2_256(Bytes.wrap(digest));
 * dht.startProviding(content).await(Duration.ofMinutes(1));
 * for (var provider : dht.findProviders(content).await(Duration.ofMinutes(1))) {
 *     System.out.println(provider.id() + " at " + provider.addresses());
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.dht;

import org.jspecify.annotations.NullMarked;
