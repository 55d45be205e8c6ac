/**
 * Swarming: the peers that download a file exchange its pieces, and each uploads to the peers that upload to it
 * (BitTorrent's tit-for-tat, Cohen 2003).
 *
 * <pre>
 *  HAVE, INTERESTED ───►  every 10 s: unchoke the s interested peers that recently uploaded most;
 *                   ◄───  UNCHOKE     every 30 s: unchoke another peer optimistically
 *  REQUEST piece    ───►  queued; the uplink sends one piece after another
 *                   ◄───  PIECE
 * </pre>
 *
 * <p>A peer requests either the piece that is rarest among its neighbours, with ties broken at random, or a random
 * piece. A seeder unchokes the interested peers round-robin. A free rider unchokes no peer.
 */
@NullMarked
package dev.starling.overlay.swarming;

import org.jspecify.annotations.NullMarked;
