/**
 * AutoNAT (libp2p specs, autonat): whether others can dial an address of ours, found out by asking them to.
 *
 * <pre>
 *   v2   client ── DialRequest: addresses, nonce ──► server      takes the first that it can dial
 *        client ◄── DialDataRequest ── server                    where that is not where the client is seen:
 *        client ── 30 to 100 kB ──► server                       whoever wants others dialed pays for it
 *        client ◄══ dial-back: nonce ══ server                   over a connection of its own, from another port
 *        client ◄── DialResponse ── server
 *   v1   client ── DIAL: addresses ──► server ── DIAL_RESPONSE ──► client
 * </pre>
 */
@NullMarked
package dev.starling.autonat;

import org.jspecify.annotations.NullMarked;
