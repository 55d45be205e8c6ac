/**
 * Runs overlays on the testbed, on real sockets or in virtual time. The peers publish or search in rounds, while some
 * are killed and others join.
 *
 * <pre>
 *   OverlayJob ── rounds, kills, joins, and the coverage of each round
 *     │
 *     ├─ SpreadOverlay     programs.spread: gossip or Plumtree over HyParView
 *     ├─ GossipsubOverlay  topics: hosts in a gossipsub topic
 *     ├─ KademliaOverlay   dht: hosts in a Kademlia network
 *     ├─ GnutellaOverlay   programs.gnutella, with files from SyntheticFiles
 *     └─ NapsterOverlay    programs.napster, with the same files
 * </pre>
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.testbed.overlay;

import org.jspecify.annotations.NullMarked;
