/**
 * Byte links over TCP, with and without WebSocket framing, on Netty's event loops and pooled buffers
 * ({@code docs/adr/0017-netty-for-byte-streams.md}).
 *
 * <pre>
 *   IoLoops ── one for each world: the event loops of net.loop, DNS and TLS
 *      │ driver()
 *   SocketLinks ── one for each peer ─── DriverLoop ×n: its view of the loops
 *      ├─ TcpDialing ───┐                                            ┌─► TcpLink  bytes as they are
 *      │                ├─► for /ws: ClientUpgrade, ServerUpgrade ───┤
 *      └─ TcpListening ─┘   (HTTP, by HttpHead)                      └─► WsLink   FrameReader, FrameHead
 *                                                                          │
 *                                                     Outbox: what was written and has not left
 * </pre>
 *
 * The WebSocket handshake and frame codec are in {@code net.websocket}.
 *
 * <p>A channel's pipeline has one handler, behind Netty's of TLS where that is under a WebSocket. Each link is touched by its
 * loop only. WebSocket: RFC 6455 and the libp2p specification <i>websockets</i>; left out are extensions and subprotocols.
 */
@NullMarked
package dev.starling.net.tcp;

import org.jspecify.annotations.NullMarked;
