/**
 * Runs the Stream Relay Protocol on a peer and implements groups, publications and queries. A peer with SRP disabled
 * uses nothing from this package.
 *
 * <pre>
 *   Peer.joinGroup ─► JoinedCluster ─► SrpHost ── commands ──► SrpMachine on two UDP sockets of the world
 *   subscribers ◄── Mailbox ◄────────── " ◄──── events ─────     "
 * </pre>
 */
@NullMarked
package dev.starling.internal.host.groups;

import org.jspecify.annotations.NullMarked;
