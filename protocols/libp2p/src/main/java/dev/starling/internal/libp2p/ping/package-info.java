/**
 * The ping protocol (libp2p specs, ping/ping.md, {@code /ipfs/ping/1.0.0}). The responder echoes blocks of 32 random
 * bytes until the initiator half-closes the stream. This package contains the responder; the initiator is
 * {@code Connection.ping}.
 */
@NullMarked
package dev.starling.internal.libp2p.ping;

import org.jspecify.annotations.NullMarked;
