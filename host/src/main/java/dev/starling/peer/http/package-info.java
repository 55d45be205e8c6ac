/** What the HTTP client for real sockets shares with the programs that call it through {@code LinkDriver.fetch}. */
@NullMarked
package dev.starling.peer.http;

import org.jspecify.annotations.NullMarked;
