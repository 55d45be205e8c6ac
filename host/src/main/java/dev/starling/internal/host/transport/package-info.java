/**
 * The boundary between the host and its transports. A {@link dev.starling.internal.host.transport.ConnectionTransport} yields a {@link
 * dev.starling.internal.host.transport.TransportConnection}, which has streams. QUIC and WebRTC have their own. TCP, WebSocket and relays
 * provide a byte stream, which {@link dev.starling.internal.host.transport.UpgradedLink} secures and multiplexes.
 */
@NullMarked
package dev.starling.internal.host.transport;

import org.jspecify.annotations.NullMarked;
