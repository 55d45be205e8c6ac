/**
 * A swarm: who fetches the pieces of a torrent gives them to others meanwhile.
 *
 * <pre>
 *        world                        TorrentMachine
 *  Linked, Received, Unlinked ──►  Partner: what they have, what was asked both ways
 *  Opened (what is there)     ──►  Picker: begun pieces first, then the rarest, at the end from several
 *  Checked (a piece's hash)   ──►  Slots: who may ask, every 10 s; those who give most, and one by luck
 *                             ◄──  Send, Serve, Write, Check, Dial, Drop, Notify
 * </pre>
 *
 * <p>Contents never pass through decisions: blocks are written and read by the world. A magnet link's torrent is asked of the first peers
 * ({@code Metadata}), and peers tell of each other ({@code Contacts}). A web server that has the files takes part as a peer ({@link dev.starling.bittorrent.swarm.WebSeed}).
 */
@NullMarked
package dev.starling.bittorrent.swarm;

import org.jspecify.annotations.NullMarked;
