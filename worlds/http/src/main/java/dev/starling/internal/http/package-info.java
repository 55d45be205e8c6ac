/**
 * The HTTP/1.1 client and server for real sockets, on the shared engine ({@code docs/adr/0036-one-http-engine.md}).
 * {@link dev.starling.internal.http.HttpServer} serves requests, {@link
 * dev.starling.internal.http.HttpFetcher} makes them, {@link
 * dev.starling.internal.http.HttpUrl} parses URLs, and {@link dev.starling.internal.http.TcpConnector} connects directly or through the proxy
 * that {@link dev.starling.internal.http.ProxySettings} selects. All calls block, so they must not run on an event loop.
 */
@NullMarked
package dev.starling.internal.http;

import org.jspecify.annotations.NullMarked;
