package dev.starling.doors;

import dev.starling.core.Bytes;

/**
 * A mapping that a way is to ask for.
 *
 * @param nonce that the router knows it by in PCP
 * @param outerPort that it had or is to have
 */
record Wish(Door door, Bytes nonce, int outerPort) {}
