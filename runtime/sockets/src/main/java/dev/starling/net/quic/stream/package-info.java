/** The parts of a QUIC stream that do not depend on its connection. */
@NullMarked
package dev.starling.net.quic.stream;

import org.jspecify.annotations.NullMarked;
