/**
 * The state machine of one torrent's swarm, which downloads and uploads pieces.
 *
 * <pre>
 *        driver                       TorrentMachine
 *  Linked, Received, Unlinked ──►  SwarmPeer: its pieces, and the requests in both directions
 *  Opened (existing pieces)   ──►  PiecePicker: partial pieces first, then rarest first, then endgame
 *  Checked (a piece's hash)   ──►  ChokeState: every 10 s, unchokes the best uploaders and one optimistically
 *                             ◄──  Send, Serve, Write, Check, Dial, Drop, Notify
 * </pre>
 *
 * <p>The driver reads and writes the blocks. The machine fetches a magnet link's metadata from peers (BEP 9) and
 * exchanges peer addresses (BEP 11). A web seed acts as a peer ({@link dev.starling.internal.torrent.swarm.WebSeed}).
 */
@NullMarked
package dev.starling.internal.torrent.swarm;

import org.jspecify.annotations.NullMarked;
