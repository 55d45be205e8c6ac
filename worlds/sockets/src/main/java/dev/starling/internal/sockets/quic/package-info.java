/** The UDP sockets below the QUIC transport, with the kernel's offloads where they exist. */
@NullMarked
package dev.starling.internal.sockets.quic;

import org.jspecify.annotations.NullMarked;
