/** Contains the types that the HTTP client for real sockets shares with the callers of {@code LinkDriver.fetch}. */
@NullMarked
package dev.starling.peer.http;

import org.jspecify.annotations.NullMarked;
