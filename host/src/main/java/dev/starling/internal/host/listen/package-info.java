/** UDP ports, and the listeners that a peer opens where it can, such as QUIC and IPv6 beside TCP. */
@NullMarked
package dev.starling.internal.host.listen;

import org.jspecify.annotations.NullMarked;
