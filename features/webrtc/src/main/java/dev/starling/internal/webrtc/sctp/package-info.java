/**
 * SCTP (RFC 9260) over DTLS (RFC 8261) as data channels use it (RFC 8831), without IO.
 *
 * <p>It includes partial reliability (RFC 3758, RFC 7496), stream resets (RFC 6525) and the I bit (RFC 7053). Losses
 * are detected by the order and time of transmissions, with tail loss probes, as in RACK-TLP (RFC 8985). Multi-homing,
 * restarts, message interleaving, ECN and path MTU discovery are left out. See docs/protocol/webrtc.md.
 */
@NullMarked
package dev.starling.internal.webrtc.sctp;

import org.jspecify.annotations.NullMarked;
