/**
 * Runs protocols that need no peer, such as BitTorrent and Gnutella, on the links of a world: a state machine with its timer, a
 * plain byte stream, and a dial with a timeout.
 */
@NullMarked
package dev.starling.internal.host.runner;

import org.jspecify.annotations.NullMarked;
