/** The parts that ordinary and resumable streams share, and the host's services for the latter. */
@NullMarked
package dev.starling.peer.libp2p.stream;

import org.jspecify.annotations.NullMarked;
