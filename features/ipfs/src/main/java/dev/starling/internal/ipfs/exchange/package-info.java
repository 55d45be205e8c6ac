/** Runs the Bitswap machines on a libp2p host, and connects them to the DHT, delegated routers and HTTP gateways. */
@NullMarked
package dev.starling.internal.ipfs.exchange;

import org.jspecify.annotations.NullMarked;
