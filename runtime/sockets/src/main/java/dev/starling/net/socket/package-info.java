/** Code that TCP, UDP and QUIC sockets share. This package is not public API. */
@NullMarked
package dev.starling.net.socket;

import org.jspecify.annotations.NullMarked;
