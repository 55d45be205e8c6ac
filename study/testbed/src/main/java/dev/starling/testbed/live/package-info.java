/**
 * The testbed's default network: peers that are linked in a topology, and that ping, publish and take snapshots over libp2p or the Stream
 * Relay Protocol. {@link dev.starling.testbed.live.PeersNetwork} connects a {@link dev.starling.testbed.MainJob} to a run.
 */
@NullMarked
package dev.starling.testbed.live;

import org.jspecify.annotations.NullMarked;
