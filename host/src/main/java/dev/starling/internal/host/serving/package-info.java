/**
 * The bandwidth limiter, counters and log that the drivers of the relay, mailbox and transit servers share, the graceful
 * shutdown of all servers, and the deadlines and shortcuts of requests.
 */
@NullMarked
package dev.starling.internal.host.serving;

import org.jspecify.annotations.NullMarked;
