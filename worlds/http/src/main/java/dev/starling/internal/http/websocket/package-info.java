/**
 * WebSocket (RFC 6455) for real sockets: one handshake and one frame codec, without extensions. The libp2p transport drives them on an
 * event loop as a byte stream, and {@link dev.starling.internal.http.websocket.WebSocketConnection} drives them on blocking sockets for whole
 * messages ({@code docs/adr/0037-one-http-server-and-websocket-stack.md}).
 */
@NullMarked
package dev.starling.internal.http.websocket;

import org.jspecify.annotations.NullMarked;
