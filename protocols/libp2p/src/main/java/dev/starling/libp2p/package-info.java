/**
 * Provides the values of the libp2p protocols that the rest of the API shows: identify messages, peer records, the
 * peer store, DHT peers, events and validators, and GossipSub messages.
 */
@NullMarked
package dev.starling.libp2p;

import org.jspecify.annotations.NullMarked;
