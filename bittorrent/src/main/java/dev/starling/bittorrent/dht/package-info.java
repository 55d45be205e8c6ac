/**
 * The distributed table of BitTorrent (BEP 5, 32, 42, 43): who takes part in a swarm is kept by those whose ids are closest to its info-hash.
 *
 * <pre>
 *  DhtNetwork ── Lookup: asks ever closer nodes ──►  get_peers ──► peers, or closer nodes, and a token
 *      │                                             announce_peer, with that token
 *      ├ DhtTable: 8 nodes for each distance
 *      └ Visitors: answers others; what they announce is kept for half an hour
 * </pre>
 *
 * <p>A {@link dev.starling.bittorrent.dht.DhtMachine} has two networks, that of IPv4 and that of IPv6. An answer to an address that has proven nothing is at most three times as long as the question.
 */
@NullMarked
package dev.starling.bittorrent.dht;

import org.jspecify.annotations.NullMarked;
