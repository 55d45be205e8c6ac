/** Code that TCP, UDP and QUIC sockets share. */
@NullMarked
package dev.starling.internal.sockets.socket;

import org.jspecify.annotations.NullMarked;
