/**
 * Protocol negotiation and stream multiplexing.
 *
 * <p>{@link dev.starling.internal.libp2p.yamux.MultistreamMachine} implements multistream-select 1.0 (libp2p specs, connections;
 * multiformats, multistream-select). Its messages are length-prefixed lines of text. The initiator proposes a protocol,
 * and the responder echoes or rejects it.
 *
 * <pre>
 *   initiator                                   responder
 *   Begin ─► header, proposal 1 ──────────────► echoes the header;
 *            ◄───────────────── header, "na" ── does not support proposal 1
 *            proposal 2 ──────────────────────► supports proposal 2
 *   Ready ◄───────────────── proposal 2 ─────── Ready
 *            bytes ◄─────────────────────────► bytes
 * </pre>
 *
 * <p>An initiator with a single proposal need not wait ({@link dev.starling.internal.libp2p.yamux.MultistreamMachine#lazy}). It is ready
 * immediately, and a rejection fails the stream later. The {@code ls} command is not implemented; it gets the response
 * {@code na}, as the specification permits.
 *
 * <p>{@link dev.starling.internal.libp2p.yamux.YamuxMachine} implements yamux (libp2p specs, yamux; see docs/protocol/yamux.md). Its
 * interface, {@link dev.starling.internal.libp2p.yamux.MuxInput} and {@link dev.starling.internal.libp2p.yamux.MuxOutput}, also suits other multiplexers.
 */
@NullMarked
package dev.starling.internal.libp2p.yamux;

import org.jspecify.annotations.NullMarked;
