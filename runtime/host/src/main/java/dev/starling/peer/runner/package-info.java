/**
 * Runs protocols that need no peer, such as BitTorrent and Gnutella, on the links of a world: a state machine with its timer, a
 * plain byte stream, and a dial with a timeout. This package is not public API.
 */
@NullMarked
package dev.starling.peer.runner;

import org.jspecify.annotations.NullMarked;
