/**
 * Runs the Stream Relay Protocol on a peer, and implements groups, publications and queries. A world installs the feature with
 * {@link dev.starling.internal.groups.Groups}, and its stores implement {@link dev.starling.internal.groups.GroupStore}.
 *
 * <pre>
 *   Peer.joinGroup ─► JoinedCluster ─► SrpHost ── commands ──► SrpMachine on two UDP sockets of the world
 *   subscribers ◄── MessageDispatcher ◄── " ◄──── events ─────     "
 * </pre>
 */
@NullMarked
package dev.starling.internal.groups;

import org.jspecify.annotations.NullMarked;
