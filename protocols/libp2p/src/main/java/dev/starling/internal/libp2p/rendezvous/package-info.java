/**
 * The rendezvous protocol (libp2p specs, rendezvous). Peers register under a shared namespace at a well-known
 * rendezvous point, and query that point for the other peers in the namespace.
 *
 * <pre>
 *   A ── REGISTER namespace, signed record ──► point ──► OK, TTL
 *   B ── DISCOVER namespace, cookie ─────────► point ──► the records newer than the cookie, and a new cookie
 * </pre>
 *
 * <p>{@link dev.starling.internal.libp2p.rendezvous.RendezvousBook} stores the registrations of a point, and
 * {@link dev.starling.internal.libp2p.rendezvous.RendezvousTalk} runs on each stream. Opening the streams is the job of the host.
 */
@NullMarked
package dev.starling.internal.libp2p.rendezvous;

import org.jspecify.annotations.NullMarked;
