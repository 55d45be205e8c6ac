/**
 * Starling's protocol for datagrams between peers ({@code docs/protocol/datagrams.md}), which follows the design of RFC 9297. A
 * <i>flow</i> is one libp2p stream, whose protocol id names the application's protocol. Payloads travel in QUIC DATAGRAM frames
 * (RFC 9221) if the connection has them, and otherwise in records on that stream.
 *
 * <pre>
 *   opener                       acceptor
 *     HELLO, PING ───────────────►
 *     ◄───────── HELLO, PING, PONG
 *     PONG, fragments ───────────►
 *     ◄───────────────── fragments
 * </pre>
 *
 * <p>A {@link dev.starling.internal.libp2p.datagram.FlowMachine} runs one flow, and a {@link dev.starling.internal.libp2p.datagram.RouteMachine} chooses among
 * the flows and connections to one peer.
 */
@NullMarked
package dev.starling.internal.libp2p.datagram;

import org.jspecify.annotations.NullMarked;
