/** Defines the drivers through which a world gives the host its sockets, timers and event loops. */
@NullMarked
package dev.starling.internal.host.link;

import org.jspecify.annotations.NullMarked;
