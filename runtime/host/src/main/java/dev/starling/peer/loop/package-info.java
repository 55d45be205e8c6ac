/** What transports need to run on the datagram sockets of either world. This package is not public API. */
@NullMarked
package dev.starling.peer.loop;

import org.jspecify.annotations.NullMarked;
