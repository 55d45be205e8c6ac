/**
 * GossipSub 1.0 to 1.3 and FloodSub (libp2p specs, pubsub). The messages of a topic reach all its subscribers through a
 * mesh in which each peer has a few neighbours, and through gossip between peers that are not in each other's mesh.
 *
 * <pre>
 *   publish ─► all neighbours in the topic          flood publishing, so that no single neighbour can suppress it
 *   message ─► duplicate? ─► signature ─► validator ─► delivered, and forwarded to the mesh
 *                                                    GRAFT                     PRUNE, with a backoff
 *   subscribed neighbour ─────────────────────────► in the mesh ─────────────────────────► gossip only
 *                                                                     IHAVE ids ─► IWANT ids ─► messages
 * </pre>
 *
 * <p>{@link dev.starling.internal.libp2p.gossipsub.GossipMachine} contains all protocol logic. Its driver provides streams, connections
 * and threads. The partial messages extension is still a draft and is not implemented.
 */
@NullMarked
package dev.starling.internal.libp2p.gossipsub;

import org.jspecify.annotations.NullMarked;
