/**
 * Runs the Bitswap machines on a libp2p host, and connects them to the DHT, delegated routers and HTTP gateways. Of the Delegated Routing
 * V1 HTTP API (specs.ipfs.tech/routing/http-routing-v1), it uses only the provider records.
 */
@NullMarked
package dev.starling.internal.ipfs.exchange;

import org.jspecify.annotations.NullMarked;
