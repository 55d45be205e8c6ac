/**
 * The Stream Relay Protocol on a peer: groups, publications, questions. A peer without it has nothing of this package.
 *
 * <pre>
 *   Peer.cluster ─► JoinedCluster ─► SrpHost ── commands ──► SrpMachine on two UDP sockets of the world
 *   subscribers ◄── Mailbox ◄────────── " ◄──── events ─────     "
 * </pre>
 */
@NullMarked
package dev.starling.peer.srp;

import org.jspecify.annotations.NullMarked;
