/**
 * The Mainline DHT (BEP 5, 32, 42, 43). The nodes whose ids are closest to an info-hash store the addresses of the
 * swarm's peers.
 *
 * <pre>
 *  DhtNetwork ── Lookup: queries ever closer nodes ──►  get_peers ──► peers or closer nodes, and a token
 *      │                                                announce_peer, with that token
 *      ├ RoutingTable: 8 nodes per bucket
 *      └ QueryHandler: responds to queries; stores announcements for 30 minutes
 * </pre>
 *
 * <p>A {@link dev.starling.internal.torrent.dht.DhtMachine} takes part in separate networks for IPv4 and IPv6. A response to
 * an unvalidated address is at most three times as long as the query.
 */
@NullMarked
package dev.starling.internal.torrent.dht;

import org.jspecify.annotations.NullMarked;
