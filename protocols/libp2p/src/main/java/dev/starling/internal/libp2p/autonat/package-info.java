/**
 * AutoNAT (libp2p specs, autonat): a peer learns whether its addresses are publicly reachable by asking other peers to
 * dial them.
 *
 * <pre>
 *   v2   client ── DialRequest: addresses, nonce ──► server      the server selects the first address that it can dial
 *        client ◄── DialDataRequest ── server                    only if that is not the client's observed IP address:
 *        client ── 30 to 100 kB ──► server                       the dial data prevents amplification attacks
 *        client ◄══ dial-back: nonce ══ server                   on a new connection, from another port
 *        client ◄── DialResponse ── server
 *   v1   client ── DIAL: addresses ──► server ── DIAL_RESPONSE ──► client
 * </pre>
 */
@NullMarked
package dev.starling.internal.libp2p.autonat;

import org.jspecify.annotations.NullMarked;
