/**
 * WebRTC data channels (RFC 8831) with their establishment protocol DCEP (RFC 8832), without IO.
 * {@link dev.starling.internal.webrtc.datachannel.Session} stacks them on SCTP and DTLS, and
 * {@link dev.starling.internal.webrtc.datachannel.DirectListener} accepts sessions without signalling, as libp2p's webrtc-direct
 * defines it. Channel priorities are ignored. See docs/protocol/webrtc.md.
 */
@NullMarked
package dev.starling.internal.webrtc.datachannel;

import org.jspecify.annotations.NullMarked;
