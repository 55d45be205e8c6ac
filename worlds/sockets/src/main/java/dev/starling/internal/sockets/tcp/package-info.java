/**
 * The TCP and WebSocket transports, on Netty's event loops and pooled buffers
 * ({@code docs/adr/0017-netty-for-byte-streams.md}).
 *
 * <pre>
 *   IoLoops ── one per world: the event loops, DNS and TLS
 *      │ driver()
 *   SocketLinkDriver ── one per peer ─── DriverLoop ×n: its view of the loops
 *      ├─ TcpDialAttempt ─┐                                            ┌─► TcpLink  plain bytes
 *      │                  ├─► for /ws: ClientUpgrade, ServerUpgrade ───┤
 *      └─ TcpListener ────┘                                            └─► WsLink   WebSocket frames
 *                                                                            │
 *                                                                SendQueue: unsent bytes
 * </pre>
 *
 * <p>The WebSocket handshake and frame codec are in {@code internal.http.websocket}. They follow RFC 6455 and the libp2p
 * <i>websockets</i> specification, without extensions or subprotocols.
 *
 * <p>A channel's pipeline has one handler, preceded by Netty's TLS handler for a secure WebSocket. Each link is
 * confined to its event loop.
 */
@NullMarked
package dev.starling.internal.sockets.tcp;

import org.jspecify.annotations.NullMarked;
