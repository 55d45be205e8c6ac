/**
 * The libp2p QUIC transport: QUIC v1 (RFC 9000) with libp2p's TLS handshake. It uses Netty's codec and the native quiche library
 * ({@code docs/adr/0027-netty-for-quic.md}).
 *
 * <pre>
 *   QuicTransport ── one per peer, created for its first QUIC address
 *      │ listen, dial
 *   QuicSocket ── a UDP socket; PacketDemultiplexer routes its packets
 *      ├─ server codec: inbound ────┐
 *      └─ client codec: outbound ───┴─► QuicLink ── QuicStreams ── QuicStream ×n
 *                                       connection  multiplexer
 * </pre>
 *
 * <p>No other package refers to Netty's QUIC classes, and a default listener loads the native library only for its first client. A
 * socket and all its connections run on one event loop. Not supported: 0-RTT and session tickets (they do not authenticate the peer),
 * datagrams, and path MTU discovery.
 */
@NullMarked
package dev.starling.net.quic;

import org.jspecify.annotations.NullMarked;
