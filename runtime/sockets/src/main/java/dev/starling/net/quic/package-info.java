/** The UDP sockets below the QUIC transport, with the kernel's offloads where they exist. This package is not public API. */
@NullMarked
package dev.starling.net.quic;

import org.jspecify.annotations.NullMarked;
