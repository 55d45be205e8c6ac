/**
 * The blocking HTTP/1.1 engine that sockets and peers' streams share ({@code docs/adr/0036-one-http-engine.md}). An {@link
 * dev.starling.internal.host.http.Exchange} serves one request on a {@link dev.starling.internal.host.http.Wire}, with the parser of {@code
 * dev.starling.internal.core.http}. The package also has the types that the client for sockets shares with the callers of {@code
 * LinkDriver.fetch}.
 */
@NullMarked
package dev.starling.internal.host.http;

import org.jspecify.annotations.NullMarked;
