/**
 * Overlays on the testbed: programs as peers of a world, on real sockets or in virtual time, which publish or search in rounds while
 * some are killed and others join.
 *
 * <pre>
 *   OverlayJob ── rounds, kills, joins, what each round reached
 *     │
 *     ├─ SpreadNet     programs.spread: HyParView below, gossip or Plumtree over its links
 *     ├─ TopicNet      topics: hosts in a topic of gossipsub
 *     ├─ KademliaNet   dht: hosts in a Kademlia network
 *     ├─ GnutellaNet   programs.gnutella, with files from a FileStock
 *     └─ NapsterNet    programs.napster, the same
 * </pre>
 */
@NullMarked
package dev.starling.testbed.overlay;

import org.jspecify.annotations.NullMarked;
