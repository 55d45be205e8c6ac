/**
 * QUIC version 1 as a sans-IO state machine (RFC 9000, 9001, 9002 and 9221), with the TLS handshake of libp2p. It leaves out 0-RTT,
 * unidirectional streams, ECN and preferred addresses.
 *
 * <p>A {@link dev.starling.internal.quic.QuicEndpoint} stands for one UDP socket. Its inputs are method calls instead of records, because one
 * is made for each packet. A datagram takes this route:
 *
 * <pre>
 *   receive ─► Routes ─► PacketReceiver ─► FrameReceiver ─► Streams, Recovery, Handshake, Paths
 *                └─► Acceptor                                   │
 *   poll ─► Scheduler ─► timers ─► Driver.changed ─► PacketSender ─► Batch ─► Driver.send
 * </pre>
 */
@NullMarked
package dev.starling.internal.quic;

import org.jspecify.annotations.NullMarked;
