/**
 * Kademlia on a peer: {@link dev.starling.dht.Dht#on} finds peers by their id, who has some content, values and names, in the public network
 * that libp2p's implementations share or in one of one's own.
 */
@NullMarked
package dev.starling.dht;

import org.jspecify.annotations.NullMarked;
