/**
 * Starling's protocol for resumable streams ({@code docs/protocol/resume.md}). A resumable stream outlives the libp2p stream that
 * carries it, which is called its <i>carrier</i>. Each side retains what it has sent until the other side acknowledges it.
 *
 * <pre>
 *   opener                                  acceptor
 *     OPEN, DATA ───────────────────────────►          on the first carrier
 *     ◄──────────────────── ACCEPT, DATA, ACK
 *     … the carrier is lost, or a better connection appears
 *     RESUME, bytes received ───────────────►          on a new carrier
 *     ◄─────── ACCEPT, bytes received, DATA
 *     DATA, FIN ────────────────────────────►
 *     ◄─────────────────────────── FIN, CLOSE
 * </pre>
 *
 * <p>The machine sees only offsets and lengths. Its driver holds the data, finds connections and detects failed paths.
 */
@NullMarked
package dev.starling.internal.libp2p.resume;

import org.jspecify.annotations.NullMarked;
