/** What transports need to run on the datagram sockets of either world. */
@NullMarked
package dev.starling.internal.host.loop;

import org.jspecify.annotations.NullMarked;
