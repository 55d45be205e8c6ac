/**
 * Rendezvous (libp2p specs, rendezvous): whoever has something in common registers with a point that all know, under a name for it, and
 * asks there for the others.
 *
 * <pre>
 *   A ── REGISTER name, signed record ──► point ──► OK, for so long
 *   B ── DISCOVER name, cookie ─────────► point ──► records that came after the cookie, and another cookie
 * </pre>
 *
 * {@link dev.starling.rendezvous.RendezvousBook} decides what a point keeps, {@link dev.starling.rendezvous.RendezvousTalk} runs on each
 * stream. Who opens streams is not known here.
 */
@NullMarked
package dev.starling.rendezvous;

import org.jspecify.annotations.NullMarked;
