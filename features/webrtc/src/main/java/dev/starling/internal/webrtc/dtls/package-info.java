/**
 * DTLS 1.2 (RFC 6347) as WebRTC uses it (RFC 8827 §6.5), in both roles and without IO.
 *
 * <p>Both sides present self-signed certificates, which are checked against fingerprints (RFC 8122). The key exchange
 * is ECDHE on X25519 or P-256, records use AES-128-GCM, and the extended master secret (RFC 7627) is required. DTLS 1.0
 * and 1.3, resumption, renegotiation and connection ids are left out. See docs/protocol/webrtc.md.
 */
@NullMarked
package dev.starling.internal.webrtc.dtls;

import org.jspecify.annotations.NullMarked;
