/**
 * Gnutella: the wire format of its messages, and a servent for protocols 0.4 and 0.6.
 *
 * <pre>
 *              new GUID                          matches in the library
 * PING, QUERY ─────────► record the sender ─────┬───────────────────► PONG, QUERYHIT to the sender
 *       │                                       │ ttl &gt; 1
 *       │ known GUID: a duplicate               └────────► to all others, ttl − 1, hops + 1
 *       ▼
 *     drop
 *
 * PONG, QUERYHIT ─► to the neighbour that sent its GUID; own GUID: emit an event; no route: drop
 * PUSH           ─► to the neighbour that sent a hit with its servent id; own id: emit an event; no route: drop
 * </pre>
 *
 * <p>The sources are "The Gnutella Protocol Specification v0.4" (Clip2), the draft "Gnutella 0.6" (Klingberg, Manfredi)
 * and the behaviour of gtk-gnutella. {@code docs/protocol/gnutella.md} lists the formats and the deviations.
 */
@NullMarked
package dev.starling.filesharing.gnutella;

import org.jspecify.annotations.NullMarked;
