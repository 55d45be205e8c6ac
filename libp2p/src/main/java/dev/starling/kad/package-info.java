/**
 * Kademlia (libp2p specs, kad-dht): finds peers, who has some content, and small signed values in a network that nobody runs.
 *
 * <pre>
 *   who asks                                          who serves
 *   KadMachine ── Ask: FIND_NODE, GET_… ──► stream ──► Asked ── KadMachine
 *     Quest                                             RoutingTable: the 20 closest that it knows
 *       Lookup: asks ever closer peers                  Providers, Values: what others have left with it
 *       region: all who live around the key,
 *               where more are close than can be
 *       leaves something with the closest
 * </pre>
 *
 * <p>A {@link dev.starling.kad.KadMachine} is one member of the network. It speaks in messages and leaves streams to its world, so that a
 * simulation of many members runs the same. Left out: the deprecated PING message, and publishing to peers that are only guessed to be
 * close.
 */
@NullMarked
package dev.starling.kad;

import org.jspecify.annotations.NullMarked;
