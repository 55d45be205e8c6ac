/** The Netty event loops that TCP and QUIC share. */
@NullMarked
package dev.starling.internal.sockets.loop;

import org.jspecify.annotations.NullMarked;
