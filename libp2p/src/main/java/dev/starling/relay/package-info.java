/**
 * Circuit relay v2 (libp2p specs, relay/circuit-v2.md): who cannot be dialed holds a reservation with a peer that can, and is
 * reached over it.
 *
 * <pre>
 *   A ── hop: RESERVE ──► R        A can be reached by way of R for a while
 *   B ── hop: CONNECT A ──► R ── stop: CONNECT B ──► A
 *   B ◄───────── STATUS OK ─────── R ◄── STATUS OK ── A       from the next byte on both streams are one link
 * </pre>
 *
 * {@link dev.starling.relay.RelayTalk} runs on each of these streams, {@link dev.starling.relay.RelayBook} decides whom a relay
 * serves. Who opens the streams is not known here.
 */
@NullMarked
package dev.starling.relay;

import org.jspecify.annotations.NullMarked;
