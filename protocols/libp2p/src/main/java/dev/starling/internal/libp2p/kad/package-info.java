/**
 * The Kademlia DHT (libp2p specs, kad-dht), which finds peers, content providers and small signed values without
 * central servers.
 *
 * <pre>
 *   client                                            server
 *   KadMachine ── Ask: FIND_NODE, GET_… ──► stream ──► Asked ── KadMachine
 *     Query                                             RoutingTable: the 20 closest known peers
 *       Lookup: queries ever closer peers               ProviderStore, ValueStore: records of other peers
 *       region search: all peers around the key,
 *               if implausibly many are close to it
 *       stores records on the closest peers
 * </pre>
 *
 * <p>A {@link dev.starling.internal.libp2p.kad.KadMachine} is one DHT node. It handles whole messages and leaves streams to its driver,
 * so that simulations with many nodes run the same code. The deprecated PING message and optimistic provide (publishing
 * to peers that are only estimated to be close) are not implemented.
 */
@NullMarked
package dev.starling.internal.libp2p.kad;

import org.jspecify.annotations.NullMarked;
