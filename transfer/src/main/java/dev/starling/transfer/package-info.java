/**
 * Files from one peer to others who have a short code: {@link dev.starling.transfer.Transfers}. Others may have Starling or magic-wormhole's program.
 *
 * <pre>
 *   Transfers ─┬─ Sending ─ Meeting ── a mailbox server ── Meeting ─ Getting ─┐
 *              │      └ Giving ── Pipe: a stream of libp2p, or Transit ── Taking ┘
 *              └ Flock: who has which piece; receivers give them to each other (Fellows)
 * </pre>
 *
 * What is read and written is the world's: {@link dev.starling.transfer.Contents} and {@link dev.starling.transfer.Store}. The wire: docs/protocol/transfer.md.
 */
@NullMarked
package dev.starling.transfer;

import org.jspecify.annotations.NullMarked;
