/**
 * The Gnutella connection handshake, including the negotiation of the ultrapeer and leaf roles.
 *
 * <pre>
 *   initiator                                              responder
 *   GNUTELLA CONNECT/0.6, headers            ──────────►
 *                                            ◄──────────   GNUTELLA/0.6 200 OK, headers   or 503, X-Try-Ultrapeers; close
 *   GNUTELLA/0.6 200 OK, headers             ──────────►
 *   messages                                 ◄─────────►   messages
 *
 *   GNUTELLA CONNECT/0.4                     ──────────►
 *                                            ◄──────────   GNUTELLA OK
 * </pre>
 *
 * <p>A peer that wants to be an ultrapeer sends {@code X-Ultrapeer: True}. An ultrapeer that sees no need for more
 * ultrapeers responds with {@code X-Ultrapeer-Needed: False}. If the initiator has no links yet, it then declares
 * itself a leaf in the third header block.
 */
@NullMarked
package dev.starling.filesharing.gnutella.handshake;

import org.jspecify.annotations.NullMarked;
