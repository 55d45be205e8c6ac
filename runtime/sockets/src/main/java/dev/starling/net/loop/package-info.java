/** The Netty event loops and pooled buffers that TCP and QUIC share. This package is not public API. */
@NullMarked
package dev.starling.net.loop;

import org.jspecify.annotations.NullMarked;
