/** Contains the types that the HTTP client for real sockets shares with the callers of {@code LinkDriver.fetch}. */
@NullMarked
package dev.starling.internal.host.http;

import org.jspecify.annotations.NullMarked;
