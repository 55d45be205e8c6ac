package dev.starling.doors;

import dev.starling.core.Bytes;

/**
 * A mapping to request from the router.
 *
 * @param nonce the value that identifies the mapping in PCP
 * @param outerPort the current or suggested external port
 */
record Wish(Door door, Bytes nonce, int outerPort) {}
