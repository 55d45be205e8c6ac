/**
 * The bandwidth limiter, counters and log that the drivers of the relay, mailbox and transit servers share, and the graceful
 * shutdown of all servers.
 */
@NullMarked
package dev.starling.peer.serving;

import org.jspecify.annotations.NullMarked;
