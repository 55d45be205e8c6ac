/** Adds an artificial path delay to the links of a host. */
@NullMarked
package dev.starling.peer.libp2p.delay;

import org.jspecify.annotations.NullMarked;
