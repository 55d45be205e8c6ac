/**
 * A full ICE agent (RFC 8445) for one component over UDP, without IO, with trickled candidates (RFC 8838), consent
 * freshness (RFC 7675), and STUN and TURN servers. TCP candidates and restarts are left out. See
 * docs/protocol/webrtc.md.
 */
@NullMarked
package dev.starling.internal.webrtc.ice;

import org.jspecify.annotations.NullMarked;
