/**
 * gossipsub 1.0 to 1.3 and floodsub (libp2p specs, pubsub): messages of a topic reach everybody who has subscribed to it, by a mesh of
 * a few neighbours each and by gossip between those who are not in each other's mesh.
 *
 * <pre>
 *   publish ─► all neighbours in the topic          the first step is broad, so that no neighbour can keep it back
 *   message ─► seen? ─► signed? ─► judged ─► delivered, and on to the mesh
 *                                                    GRAFT                     PRUNE, with a back-off
 *   subscribed neighbour ─────────────────────────► in the mesh ─────────────────────────► gossiped with
 *                                                                     IHAVE ids ─► IWANT ids ─► messages
 * </pre>
 *
 * {@link dev.starling.gossipsub.GossipMachine} decides all of it; streams, connections and threads are its driver's. Left out: partial
 * messages, which are a draft.
 */
@NullMarked
package dev.starling.gossipsub;

import org.jspecify.annotations.NullMarked;
