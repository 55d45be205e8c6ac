/** The parts that ordinary and resumable streams share, including their buffers. */
@NullMarked
package dev.starling.internal.host.libp2p.stream;

import org.jspecify.annotations.NullMarked;
