/** The parts that blocking, resumable and machine streams share, including their buffers. */
@NullMarked
package dev.starling.internal.host.libp2p.stream;

import org.jspecify.annotations.NullMarked;
