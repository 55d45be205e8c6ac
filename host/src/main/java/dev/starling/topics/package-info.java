/**
 * Topics of gossipsub on a peer: whoever joins one gets what anybody in it publishes.
 *
 * <pre>{@code
 *   Topic news = Gossip.on(peer).topic("news");
 *   news.subscribe(message -> print(message.text()));
 *   news.publish("hello");
 * }</pre>
 *
 * <pre>
 *   Topic ─► Gossip ── GossipInput ──► GossipMachine ── Send ──► Speaking ──► our stream to each neighbour
 *                        home loop          ▲                   Hearing ◄── the neighbour's stream to us
 *                                           └──── Received ─────────┘         loop of the connection
 * </pre>
 */
@NullMarked
package dev.starling.topics;

import org.jspecify.annotations.NullMarked;
