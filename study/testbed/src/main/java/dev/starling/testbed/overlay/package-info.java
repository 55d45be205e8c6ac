/**
 * Runs overlays on the testbed, on real sockets or in virtual time. The peers publish or search in rounds, while some
 * are killed and others join.
 *
 * <pre>
 *   OverlayJob ── rounds, kills, joins, and the coverage of each round
 *     │
 *     ├─ SpreadOverlay     gossip or Plumtree over HyParView
 *     ├─ GossipsubOverlay  hosts in a gossipsub topic
 *     ├─ KademliaOverlay   hosts in a Kademlia network
 *     ├─ GnutellaOverlay   Gnutella servents, with files from SyntheticFiles
 *     └─ NapsterOverlay    Napster clients, with the same files
 * </pre>
 *
 * <p>A round takes one second, or two with Kademlia, in the simulator, or with more than 100 peers. Rounds start once a first message or
 * search has reached all reachable peers. In each, the peer with the lowest number publishes, or ten peers search, and only correct results
 * count. A lookup's time runs until its last response. Killed peers close their sockets without notice.
 *
 * <p>Files have 128 KiB and uploads are limited to 64 KiB/s, so that transfers are in progress when peers die.
 */
@NullMarked
package dev.starling.testbed.overlay;

import org.jspecify.annotations.NullMarked;
