/**
 * Circuit relay v2 (libp2p specs, relay/circuit-v2.md). A peer that cannot be dialed holds a reservation on a public
 * relay, and other peers connect to it through that relay.
 *
 * <pre>
 *   A ── hop: RESERVE ──► R        A is reachable through R until the reservation expires
 *   B ── hop: CONNECT A ──► R ── stop: CONNECT B ──► A
 *   B ◄───────── STATUS OK ─────── R ◄── STATUS OK ── A       from the next byte on, both streams form one circuit
 * </pre>
 *
 * <p>{@link dev.starling.internal.libp2p.relay.RelayTalk} runs on each of these streams, and {@link dev.starling.internal.libp2p.relay.RelayBook}
 * enforces the relay's limits. Opening the streams is the job of the host.
 */
@NullMarked
package dev.starling.internal.libp2p.relay;

import org.jspecify.annotations.NullMarked;
